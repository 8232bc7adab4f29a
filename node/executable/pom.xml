<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>node</artifactId><version>1.1.0</version></parent>
  <artifactId>node-host</artifactId>
  <name>Node: the kontiki executable</name>
  <dependencies>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-server</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-cli</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-cli</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-compose</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-federation</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-embedded</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-dashboard</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-reach</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-cli</artifactId></dependency>
    <!-- Loaded by name, and not on the class path of the servers. -->
    <dependency><groupId>kontiki</groupId><artifactId>bench</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>chaos</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-spec</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-mvcc</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-base</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-supervisor</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-apiserver</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-ca</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-maintenance</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-kubelet</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>orchestrator-api</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>kvstore-api</artifactId></dependency>
    <dependency><groupId>kontiki</groupId><artifactId>pki-transport</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering><includes><include>**/version.properties</include></includes></resource>
      <resource><directory>src/main/resources</directory><filtering>false</filtering><excludes><exclude>**/version.properties</exclude></excludes></resource>
    </resources>
    <plugins>
      <!-- Copies all runtime dependencies to target/lib, the launcher's class path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <!-- Annotations, and transitive dependencies that none of Kontiki's classes reach. -->
              <excludeArtifactIds>animal-sniffer-annotations,annotations,auto-value-annotations,error_prone_annotations,grpc-context,j2objc-annotations,jackson-dataformat-yaml,jspecify,jsr305,kubernetes-client-api,listenablefuture,netty-codec-compression,netty-codec-socks,proto-google-common-protos,v1alpha1</excludeArtifactIds>
              <excludeClassifiers>osx-aarch_64,osx-x86_64,windows-x86_64</excludeClassifiers>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- The class files in picocli's jar are too old for the AOT cache, so .ci/build
               recompiles its sources (docs/decisions/0002-start-up.md). -->
          <execution>
            <id>picocli-sources</id>
            <phase>package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>info.picocli</groupId><artifactId>picocli</artifactId><classifier>sources</classifier></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/picocli</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
