<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>outbox-health</artifactId>
  <name>Outbox CDC: health</name>
  <description>Samples replication slots, and derives their states, forecasts and alerts. Not a public API.</description>

  <dependencies>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-pipeline</artifactId>
    </dependency>

    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>property-seed</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Maven resolves the monitor's test dependencies even with -Dmaven.test.skip. -->
              <skip>false</skip>
              <includes>
                <include>**/SampleBuilder*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
