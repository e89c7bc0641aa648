<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.steppe</groupId>
    <artifactId>steppe</artifactId>
    <version>1.2.0</version>
  </parent>

  <artifactId>harness</artifactId>
  <name>Steppe: harness</name>
  <description>The program steppe: the agent's command line, operators' commands, demo, load tests and replays.</description>

  <properties>
    <steppe.no-api.phase>verify</steppe.no-api.phase>
    <steppe.main.class>dev.steppe.cli.SteppeMain</steppe.main.class>
    <!-- Most probes are HTTP requests, which would keep a processor busy while a test waits. -->
    <steppe.test.poll.max.ms>40</steppe.test.poll.max.ms>
    <!-- Whether child JVMs get a class archive. The few children of the quick tests would not repay its making. -->
    <steppe.test.archive>false</steppe.test.archive>
    <!-- Replaying what fuzzers found is a campaign, so other runs save its JVM. -->
    <steppe.fuzz.phase>none</steppe.fuzz.phase>
    <!-- The version that cron-utils uses. -->
    <slf4j.version>2.0.20</slf4j.version>
    <nomad-sdk.version>0.11.3.0</nomad-sdk.version>
    <!-- The SDK uses members of Jackson that were removed since; its test loads this version beside ours. -->
    <nomad-sdk.jackson.version>2.10.3</nomad-sdk.jackson.version>
    <!-- Whether the packages contain what the JVM learns in a run, which is different every time. -->
    <steppe.dist.trained>true</steppe.dist.trained>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- chronicle-map -->
      <dependency>
        <groupId>dev.steppe</groupId>
        <artifactId>bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <!-- The records of the API are read and described by their @Nullable, at run time. -->
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>agent</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>gate</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <!-- Annotations in the classes of Vert.x, for the compiler only. -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-json</artifactId>
    </dependency>
    <dependency>
      <!-- The archive of collected allocations; loaded only with server.archive_max_mb. -->
      <groupId>net.openhft</groupId>
      <artifactId>chronicle-map</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <!-- Reports usage over the network. -->
          <groupId>net.openhft</groupId>
          <artifactId>chronicle-analytics</artifactId>
        </exclusion>
        <exclusion>
          <!-- Bindings for other systems than Linux. -->
          <groupId>net.java.dev.jna</groupId>
          <artifactId>jna-platform</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Silences the warning of slf4j-api (from cron-utils) about a missing provider. Not for benchmarks. -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>raft-log</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>gate</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>testkit</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Without what it needs for its reports only. -->
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>${japicmp.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.glassfish.jaxb</groupId>
          <artifactId>jaxb-runtime</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Without what it needs for TLS only. -->
      <groupId>com.hashicorp.nomad</groupId>
      <artifactId>nomad-sdk</artifactId>
      <version>${nomad-sdk.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.code.findbugs</groupId>
          <artifactId>jsr305</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.bouncycastle</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${steppe.root}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
      <!-- The demo's default job is one of the examples. -->
      <resource>
        <directory>examples</directory>
        <targetPath>examples</targetPath>
        <includes>
          <include>*.json</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <!-- As an ordinary dependency it writes no BenchmarkList on JDK 23 and later. -->
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <steppe.test.archive>${steppe.test.archive}</steppe.test.archive>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludes>
                <exclude>**/fuzz/*</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <!-- In a JVM of its own, since the fuzzer instruments every class loaded after it. -->
            <id>fuzz-corpus</id>
            <phase>${steppe.fuzz.phase}</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skipTests>${steppe.test.apart.skip}</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/fuzz/*Test.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>jackson-of-the-nomad-sdk</id>
            <phase>${steppe.fixtures.phase}</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/nomad-sdk</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-annotations</artifactId>
                  <version>${nomad-sdk.jackson.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-core</artifactId>
                  <version>${nomad-sdk.jackson.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-databind</artifactId>
                  <version>${nomad-sdk.jackson.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>runnable-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <finalName>steppe</finalName>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <!-- The sim command looks for the mutants beside the runnable jar. -->
            <id>mutants-jar</id>
            <phase>${steppe.fixtures.phase}</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <resources>
                <resource>
                  <directory>testkit/target</directory>
                  <includes>
                    <include>steppe-mutants.jar</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>system</id>
      <properties>
        <steppe.test.archive>true</steppe.test.archive>
      </properties>
    </profile>
    <profile>
      <id>campaigns</id>
      <properties>
        <steppe.fuzz.phase>test</steppe.fuzz.phase>
      </properties>
    </profile>
    <profile>
      <id>extended</id>
      <properties>
        <steppe.fuzz.phase>test</steppe.fuzz.phase>
        <steppe.test.archive>true</steppe.test.archive>
      </properties>
    </profile>
    <profile>
      <!--
        mvn -Pdist package: a tar.gz and a Debian package, each with its own Java runtime, for this processor. The runtime
        is that of the newest JDK here, or of -Dsteppe.dist.jdk=DIRECTORY.
      -->
      <id>dist</id>
      <properties>
        <!-- jdeps cannot see jdk.crypto.ec, which TLS needs. jdk.jcmd is for whoever looks into a fault. -->
        <!-- Chronicle Map compiles a class against the jar when it opens its first map: jdk.compiler, jdk.zipfs. -->
        <!-- The comparison with other logs runs on this runtime, and MicroRaft stores through JDBC: java.sql. -->
        <steppe.dist.modules>java.base,java.instrument,java.logging,java.management,java.naming,java.net.http,java.sql,java.xml,jdk.compiler,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.unsupported,jdk.zipfs</steppe.dist.modules>
        <steppe.dist.name>steppe-${project.version}</steppe.dist.name>
        <steppe.dist.root>${project.build.directory}/dist/${steppe.dist.name}</steppe.dist.root>
        <steppe.dist.programs>bin/*,runtime/bin/*,runtime/lib/jspawnhelper,runtime/lib/jexec</steppe.dist.programs>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>tree</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <condition property="steppe.dist.architecture" value="arm64" else="amd64">
                      <os arch="aarch64"/>
                    </condition>
                    <!-- A property that the command line has set stays as it is. -->
                    <exec executable="src/dist/newest-jdk" outputproperty="steppe.dist.jdk" failonerror="true">
                      <arg value="${java.home}"/>
                    </exec>
                    <echo level="info" message="The runtime of the packages is that of ${steppe.dist.jdk}"/>
                    <delete dir="${steppe.dist.root}"/>
                    <mkdir dir="${steppe.dist.root}"/>
                    <exec executable="${steppe.dist.jdk}/bin/jlink" failonerror="true">
                      <arg value="--add-modules"/>
                      <arg value="${steppe.dist.modules}"/>
                      <arg line="--strip-java-debug-attributes --no-header-files --no-man-pages --output"/>
                      <arg value="${steppe.dist.root}/runtime"/>
                    </exec>
                    <copy file="${project.build.directory}/steppe.jar" todir="${steppe.dist.root}/lib"/>
                    <!-- An archive is good for one time of change, and the Debian package gives all files this one. -->
                    <touch file="${steppe.dist.root}/lib/steppe.jar" datetime="${project.build.outputTimestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX"/>
                    <copy file="${steppe.root}/LICENSE" todir="${steppe.dist.root}"/>
                    <copy file="src/dist/THIRD-PARTY" todir="${steppe.dist.root}"/>
                    <copy todir="${steppe.dist.root}/licenses">
                      <fileset dir="src/dist/licenses"/>
                    </copy>
                    <copy todir="${steppe.dist.root}/monitoring">
                      <fileset dir="src/dist/monitoring"/>
                    </copy>
                    <copy todir="${steppe.dist.root}/bin">
                      <fileset dir="src/dist/bin"/>
                      <filterchain>
                        <tokenfilter>
                          <replacestring from="@flags@" to="${steppe.jvm.flags}"/>
                        </tokenfilter>
                      </filterchain>
                    </copy>
                    <chmod dir="${steppe.dist.root}/bin" includes="*" perm="755"/>
                    <exec executable="src/dist/prepare-archive" failonerror="true">
                      <arg value="${steppe.dist.root}"/>
                      <arg value="${java.home}"/>
                      <arg value="${steppe.dist.trained}"/>
                    </exec>
                    <touch datetime="${project.build.outputTimestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX">
                      <fileset dir="${steppe.dist.root}"/>
                      <dirset dir="${steppe.dist.root}"/>
                    </touch>
                    <tar destfile="${project.build.directory}/${steppe.dist.name}.tar.gz" compression="gzip" longfile="gnu">
                      <tarfileset dir="${steppe.dist.root}" prefix="${steppe.dist.name}" filemode="755" includes="${steppe.dist.programs}"/>
                      <tarfileset dir="${steppe.dist.root}" prefix="${steppe.dist.name}" excludes="${steppe.dist.programs}"/>
                    </tar>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>1.15</version>
            <executions>
              <execution>
                <id>deb</id>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <controlDir>${project.basedir}/src/dist/deb/control</controlDir>
                  <deb>${project.build.directory}/steppe_${project.version}_${steppe.dist.architecture}.deb</deb>
                  <dataSet>
                    <data>
                      <type>directory</type>
                      <src>${steppe.dist.root}</src>
                      <excludes>${steppe.dist.programs}</excludes>
                      <mapper>
                        <type>perm</type>
                        <prefix>/opt/steppe</prefix>
                      </mapper>
                    </data>
                    <data>
                      <type>directory</type>
                      <src>${steppe.dist.root}</src>
                      <includes>${steppe.dist.programs}</includes>
                      <mapper>
                        <type>perm</type>
                        <prefix>/opt/steppe</prefix>
                        <filemode>755</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/steppe</linkName>
                      <linkTarget>/opt/steppe/bin/steppe</linkTarget>
                      <symlink>true</symlink>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/deb/steppe.service</src>
                      <dst>/lib/systemd/system/steppe.service</dst>
                    </data>
                    <!-- Every operator edits this file, so any change of it makes dpkg stop an upgrade with a question. -->
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/deb/steppe.hcl</src>
                      <dst>/etc/steppe/steppe.hcl</dst>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/deb/steppe.default</src>
                      <dst>/etc/default/steppe</dst>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For .ci/release: packages that are equal in every build, and the list of the libraries in them. -->
      <id>release</id>
      <properties>
        <steppe.dist.trained>false</steppe.dist.trained>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>libraries</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeProvidedScope>false</includeProvidedScope>
                  <outputFormat>json</outputFormat>
                  <outputName>steppe-${project.version}.cdx</outputName>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
