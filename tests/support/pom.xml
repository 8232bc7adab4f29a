<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>kontiki</artifactId><version>1.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tests-support</artifactId>
  <name>Tests: code for the tests of all modules</name>
  <description>Only test class paths may have this module, because it makes JUnit JVMs generate RSA keys that are not secret.</description>
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>
