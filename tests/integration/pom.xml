<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>kontiki</artifactId><version>1.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tests-integration</artifactId>
  <name>Tests: integration and architecture</name>
  <properties>
    <!-- This module has only tests, so there is no jar to install or deploy. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <!-- The executable brings in every component and the logging configuration. -->
    <dependency><groupId>kontiki</groupId><artifactId>node-executable</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-apiserver</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-spec</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-mvcc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>tests-chaos</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-dashboard</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-logs</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-supervisor</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-ca</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-kubelet</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-scheduler</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-federation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-gateway</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-controllers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-base</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-bootstrap</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-apiserver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-maintenance</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-transport</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- This module is built last, when no other module uses the second core. -->
        <configuration><forkCount>2</forkCount></configuration>
      </plugin>
    </plugins>
  </build>
</project>
