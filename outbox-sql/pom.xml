<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>outbox-sql</artifactId>
  <name>Outbox CDC: SQL</name>
  <description>The installation scripts, rendered with a pipeline's names and applied over JDBC.</description>

  <properties>
    <maven.compiler.release>${worker.java.release}</maven.compiler.release>
    <library.skip>false</library.skip>
    <library.module>outbox.sql</library.module>
    <flatten.mode>ossrh</flatten.mode>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- Only applying scripts uses the driver, and a caller with a connection already has it. -->
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.checkerframework</groupId>
      <artifactId>checker-qual</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- The module is outside sql/ because Flyway scans that folder recursively and would find the copies in target/. -->
      <resource>
        <directory>../sql</directory>
        <targetPath>io/outboxcdc/sql/scripts</targetPath>
        <includes>
          <include>**/*.sql</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
