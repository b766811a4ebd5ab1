<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>smt-outbox-router</artifactId>
  <name>Outbox CDC: router</name>
  <description>The Kafka Connect transform, converter and connector class, and the plugin archive that holds them beside Debezium's connector.</description>

  <properties>
    <maven.compiler.release>${worker.java.release}</maven.compiler.release>
    <library.skip>false</library.skip>
    <library.module>smt.outbox.router</library.module>
    <flatten.mode>ossrh</flatten.mode>
    <!-- One folder per Debezium version, so that an archive never mixes jars of two versions. -->
    <debezium.unpacked>${project.build.directory}/debezium/${debezium.version}</debezium.unpacked>
    <debezium.folder>${debezium.unpacked}/debezium-connector-postgres</debezium.folder>
    <!-- Confluent allows only lower-case letters, digits and underscores here. -->
    <component.owner>outboxcdc</component.owner>
    <component.name>${component.owner}-${project.artifactId}-${project.version}</component.name>
  </properties>

  <dependencies>
    <dependency>
      <!-- Optional, because the jar contains the one package that the router uses. -->
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-sql</artifactId>
      <optional>true</optional>
    </dependency>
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
      <!-- The constructor of Debezium's router needs this library, which every worker provides. -->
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
      <!-- Parses the CloudEvents headers in tests. -->
      <groupId>io.cloudevents</groupId>
      <artifactId>cloudevents-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Debezium's router creates spans if this is on the class path. The tests check that ours does not. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>property-seed</artifactId>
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
        <filtering>true</filtering>
        <includes>
          <include>**/version.properties</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>..</directory>
        <includes>
          <include>LICENSE</include>
          <include>NOTICE</include>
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
              <!-- Keeps the marker in the unpacked folder, so that deleting the folder unpacks it again. -->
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
            <!-- For the worker's image and the tests. It is a JVM agent, so the plugin archive omits it. -->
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
        <!-- Keeps the router one jar. It runs before the assembly plugin, which packs that jar. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>shared-classes</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <artifact>io.outboxcdc:outbox-sql</artifact>
                  <includes>
                    <include>io/outboxcdc/sql/internal/task/**</include>
                  </includes>
                </filter>
                <filter>
                  <!-- An incremental build shades the previous build's jar, whose copies would win. -->
                  <artifact>io.outboxcdc:smt-outbox-router</artifact>
                  <excludes>
                    <exclude>io/outboxcdc/sql/**</exclude>
                  </excludes>
                </filter>
              </filters>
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
              <!-- Confluent Hub requires this file name, which a Maven repository would change. -->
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
                <!-- The MD5SUM format includes the file name, which sha256sum -c needs. -->
                <checksum algorithm="SHA-256" fileext=".sha256" format="MD5SUM" forceoverwrite="true">
                  <fileset refid="released"/>
                </checksum>
                <checksum algorithm="SHA-512" fileext=".sha512" format="MD5SUM" forceoverwrite="true">
                  <fileset refid="released"/>
                </checksum>
                <copy file="${project.basedir}/src/main/bin/install-plugin.sh" todir="${project.build.directory}" overwrite="true">
                  <filterset>
                    <filter token="version" value="${project.version}"/>
                  </filterset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>unless-quick</id>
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
                <!-- Checks only that the service files exist. PluginDiscoveryTest checks their content. -->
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
      <!-- Takes minutes, so the usual build omits it. See docs/internals/design-choices.md#mutation-testing. -->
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
                  <!-- These tests are too slow to repeat for every surviving mutant. -->
                  <excludedTestClasses>
                    <param>io.outboxcdc.router.AnyRowPropertyTest</param>
                    <param>io.outboxcdc.router.*DifferentialTest</param>
                  </excludedTestClasses>
                  <threads>2</threads>
                  <!-- Favours startup time, because each class is mutated in its own short-lived JVM. -->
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
