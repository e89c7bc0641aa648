<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.steppe</groupId>
    <artifactId>steppe</artifactId>
    <version>1.0.0</version>
  </parent>

  <artifactId>benchmarks</artifactId>
  <name>Steppe: benchmarks</name>
  <description>Benchmarks, each with a baseline or a peer.</description>

  <properties>
    <!-- Benchmarks and compared programs share no cores with other tests. -->
    <steppe.test.forks>1</steppe.test.forks>
    <steppe.main.class>dev.steppe.benchmarks.fixture.BenchmarkMain</steppe.main.class>

    <!-- Peers, for comparison only; never shipped. -->
    <aeron.version>1.51.0</aeron.version>
    <fenzo.version>1.0.1</fenzo.version>
    <jaxb.version>4.0.4</jaxb.version>
    <jraft.version>1.3.15</jraft.version>
    <mesos.version>0.21.0</mesos.version>
    <microraft.version>0.7</microraft.version>
    <protobuf.version>3.5.1</protobuf.version>
    <ratis.version>3.3.0</ratis.version>
    <slf4j.version>2.0.18</slf4j.version>
    <timefold.version>1.27.0</timefold.version>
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
      <!-- The peers use different versions; the newest works for all. -->
      <dependency>
        <groupId>jakarta.xml.bind</groupId>
        <artifactId>jakarta.xml.bind-api</artifactId>
        <version>${jaxb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>dev.steppe</groupId>
      <artifactId>harness</artifactId>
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
      <!-- Optional in engine. -->
      <groupId>net.openhft</groupId>
      <artifactId>chronicle-map</artifactId>
    </dependency>
    <dependency>
      <!-- For a benchmark that a test builds; the module's own are processed by the path below. -->
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-generator-annprocess</artifactId>
      <version>${jmh.version}</version>
      <scope>test</scope>
    </dependency>

    <!-- Peers. -->
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-cluster</artifactId>
      <version>${aeron.version}</version>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>${jraft.version}</version>
      <exclusions>
        <exclusion>
          <!-- The required modules of Netty are listed below. -->
          <groupId>io.netty</groupId>
          <artifactId>netty-all</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-client</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
      <version>${ratis.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>ai.timefold.solver</groupId>
      <artifactId>timefold-solver-core</artifactId>
      <version>${timefold.version}</version>
      <exclusions>
        <exclusion>
          <!-- Only for settings in XML. -->
          <groupId>org.glassfish.jaxb</groupId>
          <artifactId>jaxb-runtime</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.netflix.fenzo</groupId>
      <artifactId>fenzo-core</artifactId>
      <version>${fenzo.version}</version>
      <exclusions>
        <exclusion>
          <!-- Not needed here, and its licence is not free. -->
          <groupId>org.json</groupId>
          <artifactId>json</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Fenzo's interfaces refer to its types. -->
      <groupId>org.apache.mesos</groupId>
      <artifactId>mesos</artifactId>
      <version>${mesos.version}</version>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft</artifactId>
      <version>${microraft.version}</version>
      <exclusions>
        <exclusion>
          <!-- A Maven plugin that is listed as a dependency by mistake. -->
          <groupId>net.ju-n.maven.plugins</groupId>
          <artifactId>checksum-maven-plugin</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft-store-sqlite</artifactId>
      <version>${microraft.version}</version>
      <exclusions>
        <exclusion>
          <groupId>net.ju-n.maven.plugins</groupId>
          <artifactId>checksum-maven-plugin</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/jvm.flags</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/jvm.flags</exclude>
        </excludes>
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <archive>
                <manifestEntries>
                  <!-- What steppe gate runs unless the user names other benchmarks. -->
                  <Gate-Include>GateBenchmark</Gate-Include>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>benchmarks-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <finalName>benchmarks</finalName>
              <artifactSet>
                <excludes>
                  <!-- Peers run from the class path that the next plugin writes. -->
                  <exclude>io.aeron:*</exclude>
                  <exclude>com.alipay.sofa*:*</exclude>
                  <exclude>org.rocksdb:*</exclude>
                  <exclude>net.java.dev.jna:*</exclude>
                  <exclude>com.lmax:*</exclude>
                  <exclude>com.google.protobuf:*</exclude>
                  <exclude>com.google.code.findbugs:*</exclude>
                  <exclude>commons-io:*</exclude>
                  <exclude>commons-lang:*</exclude>
                  <exclude>io.dropwizard.metrics:*</exclude>
                  <exclude>com.netflix.fenzo:*</exclude>
                  <exclude>ai.timefold.solver:*</exclude>
                  <exclude>io.micrometer:*</exclude>
                  <exclude>org.latencyutils:*</exclude>
                  <exclude>jakarta.activation:*</exclude>
                  <exclude>org.apache.mesos:*</exclude>
                  <exclude>org.apache.ratis:*</exclude>
                  <exclude>io.microraft:*</exclude>
                  <exclude>org.jooq:*</exclude>
                  <exclude>org.xerial:*</exclude>
                  <exclude>io.r2dbc:*</exclude>
                  <exclude>org.reactivestreams:*</exclude>
                  <exclude>jakarta.xml.bind:*</exclude>
                  <exclude>com.sun.activation:*</exclude>
                </excludes>
              </artifactSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <id>class-path-of-the-peers</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/peers.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>campaigns</id>
      <properties>
        <!-- The peers keep the optimizing compiler: one that is slow to respond loses its leader. -->
        <steppe.test.jvm>-XX:+UseSerialGC</steppe.test.jvm>
      </properties>
    </profile>
  </profiles>
</project>
