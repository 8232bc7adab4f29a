<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>kontiki</artifactId><version>1.1.0</version></parent>
  <artifactId>node</artifactId>
  <packaging>pom</packaging>
  <name>Node</name>
  <modules>
    <module>cri</module>
    <module>csi</module>
    <module>deviceplugin</module>
    <module>kubelet</module>
    <module>proxy</module>
    <module>gateway</module>
    <module>reach</module>
    <module>setup/spec</module>
    <module>setup/host</module>
    <module>setup/supervisor</module>
    <module>setup/bootstrap</module>
    <module>setup/maintenance</module>
    <module>setup/doctor</module>
    <module>setup/cli</module>
    <module>executable</module>
    <module>distribution</module>
  </modules>
  <profiles>
    <!-- The Testcontainers modules are not part of the executable, so the quick build skips them. -->
    <profile>
      <id>testcontainers</id>
      <activation><property><name>!quick</name></property></activation>
      <modules><module>testcontainers</module></modules>
    </profile>
  </profiles>
</project>
