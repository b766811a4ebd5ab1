<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>smt-outbox-router</artifactId>
  <name>Outbox CDC: router</name>
  <description>The Kafka Connect transform, converter and connector class, and the plugin archive that holds them beside Debezium's connector.</description>

  <properties>
    <library.skip>false</library.skip>
    <!-- Of each version its own, so that jars of two never meet in an archive. -->
    <debezium.unpacked>${project.build.directory}/debezium/${debezium.version}</debezium.unpacked>
    <debezium.folder>${debezium.unpacked}/debezium-connector-postgres</debezium.folder>
    <!-- Lower case letters, digits and underscores are what Confluent allows. -->
    <component.owner>outboxcdc</component.owner>
    <component.name>${component.owner}-${project.artifactId}-${project.version}</component.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connect-plugins</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-postgres</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-json</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- The parent class makes parts of it in its constructor; every worker has it. -->
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-transforms</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <!-- For Kafka's byte array and number converters. -->
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-runtime</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Apicurio's converters and their registry client. -->
      <groupId>io.apicurio</groupId>
      <artifactId>apicurio-registry-serde-common</artifactId>
      <version>${apicurio.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.apicurio</groupId>
      <artifactId>apicurio-registry-utils-converter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.apicurio</groupId>
      <artifactId>apicurio-registry-serdes-avro-serde</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Reads the CloudEvents headers back. -->
      <groupId>io.cloudevents</groupId>
      <artifactId>cloudevents-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Debezium's router makes spans where this is there; ours must not. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
      <version>1.28.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
      <resource>
        <directory>target/kafka-metrics-api</directory>
        <includes>
          <include>**/*.class</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <configuration>
          <excludes>
            <exclude>org/apache/**</exclude>
          </excludes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Workers before 4.1 lack these and could not load the router. Later ones use their own: Kafka's classes load parent first. -->
            <id>kafka-metrics-api</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.basedir}/target/kafka-metrics-api</outputDirectory>
              <markersDirectory>${project.basedir}/target/kafka-metrics-api</markersDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId>
                  <artifactId>kafka-clients</artifactId>
                  <version>${kafka.version}</version>
                  <includes>org/apache/kafka/common/metrics/Monitorable.class,org/apache/kafka/common/metrics/PluginMetrics.class</includes>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>debezium-connector</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <outputDirectory>${debezium.unpacked}</outputDirectory>
              <!-- Beside what it stands for: elsewhere it would say "done" of a folder that is not there. -->
              <markersDirectory>${debezium.unpacked}</markersDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>io.debezium</groupId>
                  <artifactId>debezium-connector-postgres</artifactId>
                  <version>${debezium.version}</version>
                  <classifier>plugin</classifier>
                  <type>tar.gz</type>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- For the worker's image and for tests; not in the plugin archive, since it belongs to the JVM. -->
            <id>jmx-exporter</id>
            <phase>package</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/jmx-exporter</outputDirectory>
              <stripVersion>true</stripVersion>
              <artifactItems>
                <artifactItem>
                  <groupId>io.prometheus.jmx</groupId>
                  <artifactId>jmx_prometheus_javaagent</artifactId>
                  <version>${jmx-exporter.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>plugin-archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/main/assembly/plugin.xml</descriptor>
              </descriptors>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
          <execution>
            <id>component-archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/main/assembly/component.xml</descriptor>
              </descriptors>
              <finalName>${component.name}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <!-- For the hub, which wants this name; a Maven repository would give it another. -->
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- After the plugin above, whose archives it reads. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>checksums</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <fileset id="released" dir="${project.build.directory}">
                  <include name="${project.build.finalName}.jar"/>
                  <include name="${project.build.finalName}-plugin.zip"/>
                  <include name="${project.build.finalName}-plugin.tar.gz"/>
                  <include name="${component.name}.zip"/>
                </fileset>
                <!-- The format has the file's name, as sha256sum -c needs it. -->
                <checksum algorithm="SHA-256" fileext=".sha256" format="MD5SUM" forceoverwrite="true">
                  <fileset refid="released"/>
                </checksum>
                <checksum algorithm="SHA-512" fileext=".sha512" format="MD5SUM" forceoverwrite="true">
                  <fileset refid="released"/>
                </checksum>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>quality</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <!-- That they name every plugin class is for PluginDiscoveryTest to see. -->
                <id>service-files</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireFilesSize>
                      <minsize>1</minsize>
                      <files>
                        <file>${project.basedir}/src/main/resources/META-INF/services/org.apache.kafka.connect.source.SourceConnector</file>
                        <file>${project.basedir}/src/main/resources/META-INF/services/org.apache.kafka.connect.storage.Converter</file>
                        <file>${project.basedir}/src/main/resources/META-INF/services/org.apache.kafka.connect.transforms.Transformation</file>
                      </files>
                      <message>A worker with plugin.discovery=service_load finds only what a service file names.</message>
                    </requireFilesSize>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Minutes of work, so not in the usual build; see docs/concepts/design-choices.md#mutation-testing. -->
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <executions>
              <execution>
                <id>router</id>
                <phase>test</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
                <configuration>
                  <targetClasses>
                    <param>io.outboxcdc.router.*</param>
                  </targetClasses>
                  <targetTests>
                    <param>io.outboxcdc.router.*Test</param>
                  </targetTests>
                  <!-- They lead through the whole router a thousand times over, for each mutant that nothing else notices. -->
                  <excludedTestClasses>
                    <param>io.outboxcdc.router.AnyRowPropertyTest</param>
                    <param>io.outboxcdc.router.*DifferentialTest</param>
                  </excludedTestClasses>
                  <threads>2</threads>
                  <!-- Each class is mutated in a JVM of its own, which lives for seconds. -->
                  <jvmArgs>
                    <value>-XX:TieredStopAtLevel=1</value>
                    <value>-XX:+UseSerialGC</value>
                  </jvmArgs>
                  <verbosity>NO_SPINNER</verbosity>
                  <outputFormats>
                    <param>HTML</param>
                    <param>XML</param>
                  </outputFormats>
                  <timestampedReports>false</timestampedReports>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
