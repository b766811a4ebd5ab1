<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.outboxcdc</groupId>
    <artifactId>outbox-cdc-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>outbox-cdc</artifactId>
  <packaging>pom</packaging>
  <name>Outbox CDC: distribution</name>
  <description>The installable archive: programs, Connect plugin, SQL, configurations and dashboards.</description>

  <properties>
    <root>${project.basedir}/..</root>
    <staging>${project.build.directory}/staging</staging>
  </properties>

  <!-- For the build order. Each program keeps the class path that its own module resolved. -->
  <dependencies>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>outbox-demo</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>polling-relay</artifactId>
    </dependency>
    <dependency>
      <groupId>io.outboxcdc</groupId>
      <artifactId>smt-outbox-router-plugin</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/main/assembly/dist.xml</descriptor>
              </descriptors>
              <appendAssemblyId>false</appendAssemblyId>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>stage</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- lib/ holds each jar once; NAME.classpath lists those of one program. -->
                <macrodef name="program">
                  <attribute name="name"/>
                  <attribute name="dir"/>
                  <attribute name="jars" default="*.jar"/>
                  <sequential>
                    <fileset id="@{name}.files" dir="${root}/@{dir}" includes="@{jars}"/>
                    <copy todir="${staging}/lib" flatten="true">
                      <fileset refid="@{name}.files"/>
                    </copy>
                    <pathconvert property="@{name}.jars" pathsep=",">
                      <sort>
                        <fileset refid="@{name}.files"/>
                      </sort>
                      <flattenmapper/>
                    </pathconvert>
                    <concat destfile="${staging}/lib/@{name}.classpath" fixlastline="true" eol="lf">
                      <tokens>
                        <propertyresource name="@{name}.jars"/>
                        <stringtokenizer delims=","/>
                      </tokens>
                    </concat>
                  </sequential>
                </macrodef>
                <delete dir="${staging}"/>
                <program name="outboxctl" dir="cli/target" jars="outboxctl.jar,lib/*.jar"/>
                <program name="slot-monitor" dir="monitoring/target" jars="slot-monitor-${project.version}.jar,lib/*.jar"/>
                <program name="polling-relay" dir="polling-relay/target" jars="polling-relay-${project.version}.jar,lib/*.jar"/>
                <program name="kafka" dir="demo/local-broker/target/kafka"/>
                <program name="connect" dir="demo/local-stack/target/runtime/connect"/>
                <mkdir dir="${staging}/completion"/>
                <java classname="io.outboxcdc.cli.Outboxctl" fork="true" failonerror="true" logError="true" output="${staging}/completion/outboxctl.bash">
                  <classpath>
                    <fileset refid="outboxctl.files"/>
                  </classpath>
                  <arg value="completion"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
