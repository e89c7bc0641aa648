<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What the house style lets a program check in tests. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="TreeWalker">
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="TypeName">
      <property name="format" value="^(?!.*(Utils?|Helpers?|Manager|Impl|Base|Common|Misc)$)[A-Z][a-zA-Z0-9]*$"/>
      <message key="name.invalidPattern"
               value="Type ''{0}'': name it for its subject; Util, Helper, Manager, Impl, Base, Common and Misc are refused."/>
    </module>
    <module name="IllegalIdentifierName">
      <property name="format" value="^(?!one$).+$"/>
      <message key="name.invalidPattern" value="Name ''{0}'' by its noun: allocation, node, entry."/>
    </module>
    <module name="EmptyBlock">
      <property name="tokens" value="LITERAL_CATCH"/>
      <property name="option" value="statement"/>
    </module>
    <module name="TodoComment">
      <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
    </module>
    <!-- Tests never sleep; time is an argument. -->
    <module name="RegexpSinglelineJava">
      <property name="format" value="\bThread\.sleep\("/>
      <property name="message" value="A test does not sleep; it advances its clock or waits for the event."/>
      <property name="ignoreComments" value="true"/>
    </module>
  </module>
</module>
