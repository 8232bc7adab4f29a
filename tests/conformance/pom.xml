<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>kontiki</artifactId><version>1.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tests-conformance</artifactId>
  <name>Tests: conformance on a running cluster</name>
  <properties>
    <!-- This module has only tests, so there is no jar to install or deploy. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <conformance.threads>6</conformance.threads>
  </properties>
  <dependencies>
    <!-- The installation that the cluster runs from. It also brings in every component and the logging configuration. -->
    <dependency><groupId>kontiki</groupId><artifactId>node-distribution</artifactId><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-spec</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-ca</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-transport</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The tests mostly wait for pods. Without a maximum, the pool would add a thread for each test that waits. -->
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.mode.default>concurrent</junit.jupiter.execution.parallel.mode.default>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>${conformance.threads}</junit.jupiter.execution.parallel.config.fixed.parallelism>
            <junit.jupiter.execution.parallel.config.fixed.max-pool-size>${conformance.threads}</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
