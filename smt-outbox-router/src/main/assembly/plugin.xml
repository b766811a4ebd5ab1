<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- One folder for a Kafka Connect plugin path: Debezium's connector and our router share its class loader. -->
  <id>plugin</id>
  <formats>
    <format>zip</format>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>debezium-connector-postgres</baseDirectory>
  <!-- Explicit file modes keep the archive independent of the builder's umask. -->
  <fileSets>
    <fileSet>
      <directory>${debezium.folder}</directory>
      <outputDirectory>/</outputDirectory>
      <includes>
        <include>*.jar</include>
      </includes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <!-- Debezium's README and licenses go to a subfolder, because ours have the same names. -->
      <directory>${debezium.folder}</directory>
      <outputDirectory>debezium</outputDirectory>
      <excludes>
        <exclude>*.jar</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${project.build.directory}/${project.build.finalName}.jar</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>README.md</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../CHANGELOG.md</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../LICENSE</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../NOTICE</source>
      <fileMode>0644</fileMode>
    </file>
  </files>
</assembly>
