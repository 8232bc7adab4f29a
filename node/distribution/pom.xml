<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>kontiki</groupId><artifactId>node</artifactId><version>1.1.0</version></parent>
  <artifactId>node-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Node: the installation and its packages</name>
  <description>Builds target/kontiki, the directory that the launcher runs. The profiles make packages of it in target/package.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <staging>${project.build.directory}/staging</staging>
    <!-- The libraries with which `kontiki chaos` runs members in containers. No other command has them on its class path. -->
    <container.groups>org.testcontainers,com.github.docker-java,net.java.dev.jna,org.rnorth.duct-tape</container.groups>
    <!-- The native libraries of this host. On other hosts than those of the profiles below, they stay in their jars. -->
    <native.libraries>none</native.libraries>
    <!-- For the profile "packages": amd64, arm64 or both, separated by a space. The default is the host's. -->
    <architectures/>
    <!-- AOT caches differ each time they are recorded, so a reproducible package needs -Daot=false. -->
    <aot>true</aot>
  </properties>

  <dependencies>
    <dependency><groupId>kontiki</groupId><artifactId>node-executable</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>staging</id>
            <phase>initialize</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${staging}</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${container.groups}</excludeGroupIds>
              <!-- Annotations, and transitive dependencies that none of Kontiki's classes reach. -->
              <excludeArtifactIds>
                animal-sniffer-annotations, annotations, auto-value-annotations, error_prone_annotations, j2objc-annotations,
                jspecify, jsr305, grpc-context, jackson-dataformat-yaml, kubernetes-client-api, listenablefuture,
                netty-codec-compression, netty-codec-socks, proto-google-common-protos, v1alpha1
              </excludeArtifactIds>
              <excludeClassifiers>osx-aarch_64,osx-x86_64,windows-x86_64</excludeClassifiers>
              <outputDirectory>${staging}/kontiki/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>containers</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>${container.groups}</includeGroupIds>
              <outputDirectory>${staging}/kontiki/containers</outputDirectory>
            </configuration>
          </execution>
          <!-- Otherwise each process would copy these libraries to the temporary directory, which may be mounted
               noexec, and leave them there when it is killed. -->
          <execution>
            <id>native</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>rocksdbjni,netty-transport-native-epoll,netty-tcnative-boringssl-static</includeArtifactIds>
              <includes>${native.libraries}</includes>
              <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
              <markersDirectory>${staging}/markers</markersDirectory>
              <outputDirectory>${staging}/kontiki/run/native</outputDirectory>
            </configuration>
          </execution>
          <!-- The part of Bouncy Castle that `kontiki kv` needs. The whole jar would slow down its start. -->
          <execution>
            <id>bcprov</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>bcprov-jdk18on</includeArtifactIds>
              <includes>org/bouncycastle/asn1/**,org/bouncycastle/crypto/**,org/bouncycastle/math/**,org/bouncycastle/util/**</includes>
              <markersDirectory>${staging}/markers</markersDirectory>
              <outputDirectory>${staging}/bcprov</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>bcprov</id>
            <phase>prepare-package</phase>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classesDirectory>${staging}/bcprov</classesDirectory>
              <classifier>bcprov</classifier>
              <archive><addMavenDescriptor>false</addMavenDescriptor></archive>
              <outputDirectory>${staging}/kontiki/run</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>install</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${project.basedir}/installation/Installer.java</argument>
                <argument>${staging}/kontiki</argument>
                <argument>${project.build.directory}/kontiki</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>record</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${record.skip}</skip>
              <executable>${project.basedir}/installation/record</executable>
              <commandlineArgs>--strict</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>linux-amd64</id>
      <activation><os><name>linux</name><arch>amd64</arch></os></activation>
      <properties><native.libraries>librocksdbjni-linux64*.so,META-INF/native/*_x86_64.so</native.libraries></properties>
    </profile>
    <profile>
      <id>linux-arm64</id>
      <activation><os><name>linux</name><arch>aarch64</arch></os></activation>
      <properties><native.libraries>librocksdbjni-linux-aarch64*.so,META-INF/native/*_aarch_64.so</native.libraries></properties>
    </profile>
    <!-- The AOT caches of target/kontiki, with which commands start faster. -->
    <profile>
      <id>aot</id>
      <properties><record.skip>false</record.skip></properties>
    </profile>
    <!-- The Debian package, a tar.gz with the same files, and the images. -->
    <profile>
      <id>packages</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>packages</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/packaging/package</executable>
                  <commandlineArgs>--aot=${aot} ${architectures}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- An RPM package for each Debian package. Use it with the profile "packages". -->
    <profile>
      <id>rpm</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>rpm</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/packaging/rpm</executable>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The client archive for macOS, Windows and Linux. -->
    <profile>
      <id>client</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>client</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/packaging/client</executable>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
