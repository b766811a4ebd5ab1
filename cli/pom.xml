<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>outboxctl</artifactId>
  <name>Outbox CDC: outboxctl</name>
  <description>The command line.</description>

  <properties>
    <program.skip>false</program.skip>
    <sbom.skip>false</sbom.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-admin</artifactId>
    </dependency>
    <!-- The consumer of the demo needs a connection for each transaction. -->
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
    </dependency>
    <dependency>
      <!-- Its names of settings alone, for a configuration that no worker has seen yet. -->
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
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-benchmarks</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>local-stack</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>slot-monitor</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- The clients' logs would run through the live table. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>outboxctl</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- A jar that would be the same is not written again, so the script needs a time of its own. -->
            <id>stamp</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <touch file="${project.build.directory}/built"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
