<?xml version="1.0" encoding="UTF-8"?>
<!-- Releases 0.1.0 to 0.3.0 shared one Maven version, which users' builds and scripts name. The POMs call these Ant targets. -->
<project name="former-names" xmlns:if="ant:if" xmlns:unless="ant:unless">

  <target name="relocation">
    <echo file="${repository}/io/outboxcdc/${project.artifactId}/${former.version}/${project.artifactId}-${former.version}.pom" encoding="UTF-8"><![CDATA[<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>${project.groupId}</groupId>
  <artifactId>${project.artifactId}</artifactId>
  <version>${former.version}</version>
  <packaging>pom</packaging>
  <distributionManagement>
    <relocation>
      <version>${project.version}</version>
      <message>Depend on version ${project.version} to pin this release.</message>
    </relocation>
  </distributionManagement>
</project>
]]></echo>
  </target>

  <target name="plugin-links">
    <link-with-checksums name="smt-outbox-router" suffix=".jar"/>
    <link-with-checksums name="smt-outbox-router" suffix="-plugin.tar.gz"/>
    <link-with-checksums name="smt-outbox-router" suffix="-plugin.zip"/>
    <link-with-checksums name="outboxcdc-smt-outbox-router" suffix=".zip"/>
  </target>

  <target name="distribution-links">
    <link-file name="outbox-cdc" suffix=".tar.gz"/>
    <link-file dir="${root}/smt-outbox-router/target" name="smt-outbox-router-plugin" suffix=".cdx.json"/>
  </target>

  <macrodef name="link-with-checksums">
    <attribute name="name"/>
    <attribute name="suffix"/>
    <sequential>
      <link-file name="@{name}" suffix="@{suffix}"/>
      <link-file name="@{name}" suffix="@{suffix}.sha256"/>
      <link-file name="@{name}" suffix="@{suffix}.sha512"/>
    </sequential>
  </macrodef>

  <macrodef name="link-file">
    <attribute name="dir" default="${project.build.directory}"/>
    <attribute name="name"/>
    <attribute name="suffix"/>
    <sequential>
      <local name="built"/>
      <available property="built" file="@{dir}/@{name}-${project.version}@{suffix}"/>
      <!-- Creating a link needs a privilege on Windows. -->
      <condition property="windows">
        <os family="windows"/>
      </condition>
      <sequential if:set="built">
        <symlink unless:set="windows" resource="@{name}-${project.version}@{suffix}" link="@{dir}/@{name}-${former.version}@{suffix}" overwrite="true"/>
        <copy if:set="windows" file="@{dir}/@{name}-${project.version}@{suffix}" tofile="@{dir}/@{name}-${former.version}@{suffix}" overwrite="true"/>
      </sequential>
    </sequential>
  </macrodef>
</project>
