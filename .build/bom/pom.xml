<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.steppe</groupId>
    <artifactId>steppe</artifactId>
    <version>1.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>bom</artifactId>
  <packaging>pom</packaging>
  <name>Steppe: versions</name>
  <description>The versions that belong together, to import into dependencyManagement.</description>

  <properties>
    <!-- The repository that receives the POMs of relocations.xml. -->
    <steppe.relocations>${settings.localRepository}</steppe.relocations>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>raft-log</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>base</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>hcl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>jobspec</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>agent</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>gate</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>harness</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Optional in engine: for servers that keep the history of allocations. -->
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-map</artifactId>
        <version>2026.1</version>
        <exclusions>
          <exclusion>
            <!-- Reports usage over the network. -->
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-analytics</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <!-- The map's own dependencies ask for two versions of this and the next. -->
        <artifactId>chronicle-core</artifactId>
        <version>2026.3</version>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-bytes</artifactId>
        <version>2026.3</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>bom</flattenMode>
          <pomElements>
            <dependencyManagement>keep</dependencyManagement>
            <dependencies>keep</dependencies>
            <properties>remove</properties>
          </pomElements>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>relocations</id>
            <phase>install</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="relocations.xml">
                  <property name="repository" value="${steppe.relocations}"/>
                  <property name="version" value="${project.version}"/>
                </ant>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
