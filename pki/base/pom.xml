<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>pki</artifactId><version>1.1.0</version></parent>
  <artifactId>pki-base</artifactId>
  <name>Shared code</name>
  <!-- All optional, so that a library module gets only the libraries that it declares itself. -->
  <dependencies>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><optional>true</optional></dependency>
  </dependencies>
</project>
