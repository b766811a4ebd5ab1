<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>outbox-delivery</artifactId>
  <name>Outbox CDC: delivery</name>
  <description>Answers whether a row is in Kafka, for outboxctl verify, the audit and the repairs. Not a public API.</description>

  <dependencies>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-pipeline</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>property-seed</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
