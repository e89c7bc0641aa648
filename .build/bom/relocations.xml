<?xml version="1.0" encoding="UTF-8"?>
<!--
  Writes POMs of the earlier versions into ${repository}, which lead to ${version}. The releases before 1.0.0 all had the
  version 0.1.0-SNAPSHOT.
-->
<project default="relocations">
  <macrodef name="former-pom">
    <attribute name="of"/>
    <text name="content"/>
    <sequential>
      <!-- With the jars of an earlier install, which some tools would prefer. -->
      <delete dir="${repository}/dev/steppe/@{of}/${former}"/>
      <echo file="${repository}/dev/steppe/@{of}/${former}/@{of}-${former}.pom" encoding="UTF-8"><![CDATA[<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.steppe</groupId>
  <artifactId>@{of}</artifactId>
  <version>${former}</version>
  <packaging>pom</packaging>@{content}</project>
]]></echo>
      <checksum file="${repository}/dev/steppe/@{of}/${former}/@{of}-${former}.pom" algorithm="SHA-1" fileext=".sha1"/>
    </sequential>
  </macrodef>

  <macrodef name="relocate">
    <attribute name="module"/>
    <sequential>
      <former-pom of="@{module}"><![CDATA[
  <distributionManagement>
    <relocation>
      <version>${version}</version>
      <message>Name the version ${version} instead.</message>
    </relocation>
  </distributionManagement>
]]></former-pom>
    </sequential>
  </macrodef>

  <target name="relocations">
    <antcall target="relocate-former">
      <param name="former" value="0.1.0-SNAPSHOT"/>
    </antcall>
    <antcall target="relocate-unless-installed">
      <param name="former" value="1.0.0"/>
    </antcall>
    <antcall target="relocate-unless-installed">
      <param name="former" value="1.1.0"/>
    </antcall>
  </target>

  <!-- Unlike a snapshot, a release that is installed is never replaced. -->
  <target name="relocate-unless-installed">
    <available property="is-installed" file="${repository}/dev/steppe/base/${former}/base-${former}.jar"/>
    <antcall target="relocate-former"/>
  </target>

  <target name="relocate-former" unless="is-installed">
    <relocate module="base"/>
    <relocate module="raft-log"/>
    <relocate module="engine"/>
    <relocate module="hcl"/>
    <relocate module="jobspec"/>
    <relocate module="client"/>
    <relocate module="agent"/>
    <relocate module="console"/>
    <relocate module="gate"/>
    <relocate module="testkit"/>
    <relocate module="harness"/>
    <!-- Maven follows no relocation when it imports a BOM. -->
    <former-pom of="bom"><![CDATA[
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>bom</artifactId>
        <version>${version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
]]></former-pom>
  </target>
</project>
