<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>property-seed</artifactId>
  <name>Outbox CDC: seed of property tests</name>
  <description>jqwik with a fixed seed. Modules with property tests depend on this instead of jqwik.</description>

  <dependencies>
    <dependency>
      <!-- Jupiter's timeout does not cover property tests. -->
      <groupId>io.outboxcdc</groupId>
      <artifactId>test-evidence</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>
</project>
