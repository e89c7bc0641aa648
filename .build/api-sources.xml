<?xml version="1.0" encoding="UTF-8"?>
<!--
  Prepares the sources of a library for Javadoc, which cannot select by annotations: copies each package that has API from
  ${sources} to ${api}, and tags all that is not API as @hidden. The tag is in a second comment, which replaces the first.

  The Javadoc of Java 17 fails with "unknown element" at a type that is nested in a record which it was not given. That is
  why whole packages are copied, and why a comment of the API must not link to such a type in a package without API.
-->
<project name="api-sources" default="copy">
  <target name="copy">
    <!-- Has each source with the mark, and a file "has-api" beside it. -->
    <property name="marks" value="${api}-marks"/>
    <delete dir="${marks}"/>
    <copy todir="${marks}" enablemultiplemappings="true">
      <fileset dir="${sources}" includes="**/*.java">
        <containsregexp expression="^@Api$"/>
      </fileset>
      <compositemapper>
        <identitymapper/>
        <regexpmapper from="^(.*)/" to="\1/has-api" handledirsep="true"/>
      </compositemapper>
    </copy>

    <delete dir="${api}"/>
    <copy todir="${api}" includeemptydirs="false">
      <fileset dir="${sources}" includes="**/*.java">
        <present targetdir="${marks}">
          <regexpmapper from="^(.*)/" to="\1/has-api" handledirsep="true"/>
        </present>
      </fileset>
    </copy>

    <!-- The files that are internal, or that neither have the mark nor are in a package with it. -->
    <fileset id="internal" dir="${api}">
      <or>
        <containsregexp expression="^@Internal$"/>
        <none>
          <present targetdir="${marks}"/>
          <present targetdir="${marks}">
            <regexpmapper from="^(.*)/" to="\1/package-info.java" handledirsep="true"/>
          </present>
        </none>
      </or>
    </fileset>
    <replaceregexp match="^(?: *@.*\R)* *(?:[a-z-]+ )*(?:class|@?interface|enum|record) [A-Z]"
                   replace="/** @hidden&#10;@serial exclude */&#10;\0" flags="gm" encoding="UTF-8">
      <fileset refid="internal"/>
    </replaceregexp>
    <!-- The page of constants ignores the tag, so these become mere fields: in classes, and in interfaces. -->
    <replaceregexp match="\b(public|protected) static final (?=\w+ [A-Z0-9_]+ =)" replace="\1 static " flags="g" encoding="UTF-8">
      <fileset refid="internal"/>
    </replaceregexp>
    <replaceregexp match="^ +(?:int|long|String) (?=[A-Z0-9_]+ =)" replace="Object " flags="gm" encoding="UTF-8">
      <fileset refid="internal"/>
    </replaceregexp>
    <!-- Internal members and nested types. -->
    <replaceregexp match="^(?: +@.*\R)* +@Internal\b" replace="/** @hidden */ \0" flags="gm" encoding="UTF-8">
      <fileset dir="${api}"/>
    </replaceregexp>
  </target>
</project>
