<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>node</artifactId><version>1.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>node-setup-supervisor</artifactId>
  <name>Node: process supervisor</name>
  <!-- Other modules wait for these tests, so they use both cores. -->
  <properties><forkCount>2</forkCount></properties>
  <dependencies>
    <dependency><groupId>kontiki</groupId><artifactId>pki-ca</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-api</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-component</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-kubelet</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-proxy</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-spec</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-base</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-transport</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
