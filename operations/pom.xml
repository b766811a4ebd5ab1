<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>outbox-operations</artifactId>
  <name>Outbox CDC: operations</name>
  <description>The procedures behind outboxctl: schema, deploy, doctor, replay, redrive and slot recovery. Not a public API.</description>

  <dependencies>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-delivery</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-client</artifactId>
    </dependency>
    <!-- The plugin and what a worker provides for it, to check a configuration without a worker. -->
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>smt-outbox-router</artifactId>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-postgres</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connect-plugins</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-json</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-transforms</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>
</project>
