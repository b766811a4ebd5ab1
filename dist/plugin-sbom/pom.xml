<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>smt-outbox-router-plugin</artifactId>
  <packaging>pom</packaging>
  <name>Outbox CDC: what the router's archives hold</name>
  <description>Debezium's PostgreSQL connector and the outbox router, as one Kafka Connect plugin.</description>

  <properties>
    <sbom.skip>false</sbom.skip>
    <sbom.folder>${project.basedir}/../../smt-outbox-router/target</sbom.folder>
    <!-- The driver version in Debezium's archive. SbomIT compares these dependencies with the archives. -->
    <postgresql.driver.version>42.7.15</postgresql.driver.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>smt-outbox-router</artifactId>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-postgres</artifactId>
      <exclusions>
        <!-- The Connect worker provides these. -->
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.fasterxml.jackson.datatype</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.kafka</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.checkerframework</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
