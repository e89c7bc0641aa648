<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What the house style lets a program check in main sources. Formatting is Spotless's business, bugs are Error Prone's. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <!-- Every room has a door plate. -->
  <module name="JavadocPackage"/>
  <module name="LineLength">
    <property name="max" value="120"/>
    <property name="ignorePattern" value="^(package|import) .*|.*https?://.*"/>
  </module>

  <module name="TreeWalker">
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="OuterTypeFilename"/>

    <module name="TypeName">
      <property name="format" value="^(?!.*(Utils?|Helpers?|Manager|Impl|Base|Common|Misc)$)[A-Z][a-zA-Z0-9]*$"/>
      <message key="name.invalidPattern"
               value="Type ''{0}'': name it for its subject; Util, Helper, Manager, Impl, Base, Common and Misc are refused."/>
    </module>
    <module name="IllegalIdentifierName">
      <property name="format" value="^(?!one$).+$"/>
      <message key="name.invalidPattern" value="Name ''{0}'' by its noun: allocation, node, entry."/>
    </module>
    <!-- A number wears its unit at the end: timeoutMs, sizeBytes. -->
    <module name="MemberName">
      <property name="format" value="^(?!(timeout|size|delay|interval)$)[a-z][a-zA-Z0-9]*$"/>
      <message key="name.invalidPattern" value="Field ''{0}'' must be camelCase and say its unit or what it counts."/>
    </module>
    <module name="StaticVariableName">
      <property name="format" value="^(?!(timeout|size|delay|interval)$)[a-z][a-zA-Z0-9]*$"/>
    </module>
    <module name="ParameterName">
      <property name="format" value="^(?!(timeout|size|delay|interval)$)[a-z][a-zA-Z0-9]*$"/>
      <message key="name.invalidPattern" value="Parameter ''{0}'' must be camelCase and say its unit or what it counts."/>
    </module>
    <module name="LambdaParameterName">
      <property name="format" value="^(?!(timeout|size|delay|interval)$)(_|[a-z][a-zA-Z0-9]*)$"/>
    </module>
    <module name="RecordComponentName">
      <property name="format" value="^(?!(timeout|size|delay|interval)$)[a-z][a-zA-Z0-9]*$"/>
      <message key="name.invalidPattern" value="Component ''{0}'' must be camelCase and say its unit or what it counts."/>
    </module>

    <!-- The house rule is 40, and 60 with a reason; reviewers ask for the reason. -->
    <module name="MethodLength">
      <property name="max" value="60"/>
      <property name="countEmpty" value="false"/>
    </module>
    <!-- The house rule is 5. Constructors and records carry what they must. -->
    <module name="ParameterNumber">
      <property name="max" value="7"/>
      <property name="tokens" value="METHOD_DEF"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="NestedIfDepth">
      <property name="max" value="3"/>
    </module>
    <module name="NestedForDepth">
      <property name="max" value="2"/>
    </module>
    <module name="NestedTryDepth">
      <property name="max" value="1"/>
    </module>
    <!-- A caught exception is handled, translated or counted; a comment does none of these. -->
    <module name="EmptyBlock">
      <property name="tokens" value="LITERAL_CATCH"/>
      <property name="option" value="statement"/>
    </module>
    <!-- Intentions belong to a numbered issue. -->
    <module name="TodoComment">
      <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
    </module>
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
  </module>
</module>
