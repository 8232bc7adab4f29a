<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>kontiki</artifactId><version>1.1.0</version></parent>
  <artifactId>orchestrator</artifactId>
  <packaging>pom</packaging>
  <name>Orchestrator</name>
  <modules>
    <module>api</module>
    <module>logs</module>
    <module>client</module>
    <module>objects</module>
    <module>component</module>
    <module>apiserver</module>
    <module>controllers</module>
    <module>scheduler</module>
    <module>cli</module>
    <module>compose</module>
    <module>federation</module>
    <module>dashboard</module>
    <module>embedded</module>
  </modules>
  <profiles>
    <!-- The JUnit extension is not part of the executable, so the quick build skips it. -->
    <profile>
      <id>junit</id>
      <activation><property><name>!quick</name></property></activation>
      <modules><module>junit</module></modules>
    </profile>
  </profiles>
</project>
