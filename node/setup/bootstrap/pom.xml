<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>node</artifactId><version>1.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>node-setup-bootstrap</artifactId>
  <name>Node: cluster startup, join and teardown</name>
  <dependencies>
    <dependency><groupId>kontiki</groupId><artifactId>pki-ca</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-transport</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-api</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-cli</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-api</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-objects</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-controllers</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-kubelet</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-proxy</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-spec</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-supervisor</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-base</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
