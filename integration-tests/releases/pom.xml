<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Run by the version tests (see Releases.java). It has no parent, so that each release gets its own library versions. -->
  <groupId>io.outboxcdc</groupId>
  <artifactId>other-releases</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <log4j.version>2.25.5</log4j.version>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <markersDirectory>${outputDirectory}</markersDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>connect</id>
      <activation>
        <property>
          <name>connect.version</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>connect-runtime</artifactId>
          <version>${connect.version}</version>
          <!-- Connect 3 logs through Log4j 1, and the local stack configures Log4j 2. -->
          <exclusions>
            <exclusion>
              <groupId>ch.qos.reload4j</groupId>
              <artifactId>reload4j</artifactId>
            </exclusion>
            <exclusion>
              <groupId>org.slf4j</groupId>
              <artifactId>slf4j-reload4j</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-core</artifactId>
          <version>${log4j.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-api</artifactId>
          <version>${log4j.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-1.2-api</artifactId>
          <version>${log4j.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-slf4j-impl</artifactId>
          <version>${log4j.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>apicurio</id>
      <activation>
        <property>
          <name>apicurio.version</name>
        </property>
      </activation>
      <properties>
        <!-- The worker provides these. -->
        <excludeGroupIds>org.apache.kafka,com.fasterxml.jackson,org.slf4j,org.lz4,org.xerial.snappy,com.github.luben</excludeGroupIds>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.apicurio</groupId>
          <artifactId>apicurio-registry-utils-converter</artifactId>
          <version>${apicurio.version}</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
