<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>orchestrator</artifactId><version>1.1.0</version></parent>
  <artifactId>orchestrator-objects</artifactId>
  <name>Orchestrator: the meaning of API objects</name>
  <dependencies>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-api</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-base</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-api</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><scope>runtime</scope></dependency>
  </dependencies>
</project>
