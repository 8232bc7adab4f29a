<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>kontiki</groupId>
  <artifactId>kontiki</artifactId>
  <version>1.1.0</version>
  <packaging>pom</packaging>
  <name>Kontiki</name>
  <description>A Raft-replicated key-value store that speaks etcd, and a Kubernetes on top of it.</description>

  <modules>
    <module>pki</module>
    <module>kvstore</module>
    <module>orchestrator</module>
    <module>tests/bench</module>
    <module>tests/chaos</module>
    <module>node</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The repository root, which tests read as a system property. -->
    <kontiki.root>${maven.multiModuleProjectDirectory}</kontiki.root>
    <test.heap>1g</test.heap>
    <!-- The JaCoCo agent, set by tests/tools/checks/coverage. -->
    <test.agent/>
    <!-- The JUnit tags that run and that do not. The profiles "cluster" and "long" choose the other two tiers. -->
    <tests.included/>
    <tests.excluded>cluster,long</tests.excluded>
    <!-- Those tiers start clusters, so node/distribution records the AOT caches for them. -->
    <record.skip>true</record.skip>
    <!-- What a test prints goes to a file beside its report. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Set to true to regenerate golden files and transcripts. -->
    <golden.rewrite>false</golden.rewrite>

    <netty.version>4.2.21.Final</netty.version>
    <grpc.version>1.85.1</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <protobuf.version>4.36.2</protobuf.version>
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jackson.version>3.3.1</jackson.version>
    <fabric8.version>8.0.0</fabric8.version>
    <kubernetes-java.version>27.0.0</kubernetes-java.version>
    <junit.version>5.14.5</junit.version>
    <errorprone.version>2.50.0</errorprone.version>

    <!-- The lint warnings of javac. Modules with generated sources turn them off. -->
    <lint>all,-processing,-requires-automatic,-classfile,-path,-serial,-this-escape,-overloads,-restricted</lint>
    <errorprone>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/.* -XepDisableAllWarnings
      -Xep:CatchAndPrintStackTrace:ERROR
      -Xep:DefaultCharset:ERROR
      -Xep:Finally:ERROR
      -Xep:FutureReturnValueIgnored:ERROR
      -Xep:InterruptedExceptionSwallowed:OFF
      -Xep:MissingOverride:ERROR
      -Xep:NonAtomicVolatileUpdate:ERROR
      -Xep:StaticAssignmentInConstructor:ERROR
      -Xep:ThreadLocalUsage:ERROR
      -Xep:UnusedMethod:ERROR
      -Xep:UnusedNestedClass:ERROR
      -Xep:UnusedVariable:ERROR</errorprone>
    <!-- NullAway checks main code, except the generated protobuf classes. -->
    <nullaway>-Xep:NullAway:ERROR
      -XepOpt:NullAway:AnnotatedPackages=kontiki
      -XepOpt:NullAway:UnannotatedSubPackages=kontiki\.(kvstore|node)\.[a-z]+\.pb</nullaway>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>kontiki</groupId><artifactId>pki-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>pki-ca</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>pki-transport</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>kvstore-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>kvstore-mvcc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>kvstore-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>kvstore-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-logs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-objects</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-component</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-apiserver</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-controllers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-scheduler</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-compose</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-federation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-dashboard</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-csi</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-deviceplugin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-kubelet</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-proxy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-spec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-supervisor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-bootstrap</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-maintenance</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-doctor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-reach</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-executable</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-distribution</artifactId><version>${project.version}</version><type>pom</type></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>tests-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>tests-chaos</artifactId><version>${project.version}</version></dependency>

      <!-- The fixtures, fakes and contract suites that the tests of other modules use. -->
      <dependency><groupId>kontiki</groupId><artifactId>kvstore-server</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>kvstore-cli</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-client</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>orchestrator-apiserver</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-cri</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>kontiki</groupId><artifactId>node-setup-host</artifactId><version>${project.version}</version><type>test-jar</type></dependency>

      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>10.10</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-api</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>${kubernetes-java.version}</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId><version>0.15.0</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>3.2</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>4.4.1</version></dependency>
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>1.12.0-alpha</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.23.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>3.7.1</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.9</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>1.10.0</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>1.10.0</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>2.2.2</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.6.8</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.53.0</version></dependency>

      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>2.0.5</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>0.8.6</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>0.30.0</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>4.4.0</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-source-plugin</artifactId><version>3.4.0</version></plugin>
        <plugin><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration><parameters>true</parameters><showWarnings>false</showWarnings></configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.agent} -Xmx${test.heap} "@${kontiki.root}/.mvn/test-jvm.options"</argLine>
            <systemPropertyVariables>
              <kontiki.root>${kontiki.root}</kontiki.root>
              <golden.rewrite>${golden.rewrite}</golden.rewrite>
              <!-- Replaying the known inputs of fuzz tests needs no instrumentation. -->
              <jazzer.hooks>false</jazzer.hooks>
            </systemPropertyVariables>
            <groups>${tests.included}</groups>
            <excludedGroups>${tests.excluded}</excludedGroups>
            <trimStackTrace>true</trimStackTrace>
            <properties>
              <!-- A test that hangs fails, and reports where it was waiting. -->
              <configurationParameters>junit.jupiter.execution.timeout.default = 5 m</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.3</version>
          <configuration>
            <protocVersion>${protobuf.version}</protocVersion>
            <binaryMavenPlugins>
              <binaryMavenPlugin>
                <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version>
                <options>@generated=omit</options>
              </binaryMavenPlugin>
            </binaryMavenPlugins>
            <ignoreProjectDependencies>true</ignoreProjectDependencies>
            <embedSourcesInClassOutputs>true</embedSourcesInClassOutputs>
          </configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Kontiki needs JDK 25 or later. Set JAVA_HOME to one.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Kontiki needs Maven 3.10 or later. node/distribution/launcher/get-maven downloads it, and prints the directory to add to PATH.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The static checks. -Dunchecked leaves them out, for the first build and for experiments. -->
    <profile>
      <id>checks</id>
      <activation><property><name>!unchecked</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <!-- Error Prone runs in Maven's process. .mvn/jvm.config opens the javac packages that it needs. -->
              <compilerArgs>
                <arg>-Xlint:${lint}</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>0.14.4</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration><compilerArgs combine.children="append"><arg>${errorprone} ${nullaway}</arg></compilerArgs></configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration><compilerArgs combine.children="append"><arg>${errorprone}</arg></compilerArgs></configuration>
              </execution>
            </executions>
          </plugin>
          <!-- `mvn spotless:apply` formats the code. -->
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.11.0</version>
            <configuration>
              <lineEndings>UNIX</lineEndings>
              <java>
                <googleJavaFormat>
                  <version>2.0.0</version>
                  <reflowLongStrings>true</reflowLongStrings>
                  <reorderImports>true</reorderImports>
                </googleJavaFormat>
              </java>
            </configuration>
            <executions><execution><goals><goal>check</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <!-- Fails on a dependency that a module uses without declaring it, or declares without using it. -->
              <execution>
                <id>analyze</id>
                <goals><goal>analyze-only</goal></goals>
                <configuration>
                  <failOnWarning>true</failOnWarning>
                  <ignoreUnusedRuntime>true</ignoreUnusedRuntime>
                  <ignoreAllNonTestScoped>true</ignoreAllNonTestScoped>
                  <!-- The parts of libraries that come as several jars. -->
                  <ignoredUsedUndeclaredDependencies>
                    <it>io.fabric8:kubernetes-model-*</it><it>org.junit.*:*</it><it>org.opentest4j:*</it>
                    <it>io.netty:netty-buffer</it><it>io.netty:netty-common</it><it>io.netty:netty-codec-base</it>
                    <it>io.netty:netty-transport*</it><it>io.netty:netty-tcnative-classes</it><it>io.grpc:grpc-api</it>
                    <it>org.apache.ratis:*</it><it>ch.qos.logback:logback-core</it><it>io.prometheus:prometheus-metrics-model</it>
                    <it>dev.cel:*</it><it>com.github.docker-java:*</it><it>org.rnorth.duct-tape:*</it>
                  </ignoredUsedUndeclaredDependencies>
                  <!-- What every module gets, and what is used without a reference from a class. -->
                  <ignoredUnusedDeclaredDependencies>
                    <it>org.jspecify:*</it><it>com.google.errorprone:*</it><it>org.junit.*:*</it><it>org.assertj:*</it>
                    <it>org.awaitility:*</it><it>io.fabric8:*</it><it>ch.qos.logback:logback-classic</it>
                    <it>io.kubernetes:client-java-api</it><it>kontiki:kvstore-server</it>
                    <it>kontiki:node-executable</it><it>kontiki:node-distribution</it><it>kontiki:tests-conformance</it><it>kontiki:tests-support</it>
                    <!-- Optional dependencies of pki-base, and one that shaded jars leave out. -->
                    <it>io.prometheus:*</it><it>org.snakeyaml:*</it><it>org.slf4j:*</it>
                  </ignoredUnusedDeclaredDependencies>
                </configuration>
              </execution>
              <!-- For tests/tools/checks/new-files. -->
              <execution>
                <id>classpath</id>
                <phase>verify</phase>
                <goals><goal>build-classpath</goal></goals>
                <configuration><outputFile>${project.build.directory}/classpath</outputFile></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The tiers of tests: see docs/development/testing.md. -->
    <profile>
      <id>cluster</id>
      <properties>
        <tests.included>cluster</tests.included>
        <tests.excluded>long</tests.excluded>
        <!-- Otherwise each module would start a JVM only to find that it has no such test. -->
        <surefire.includes>kontiki/conformance/**/*Test.java,kontiki/e2e/**/*Test.java</surefire.includes>
        <record.skip>false</record.skip>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <tests.included>long</tests.included>
        <tests.excluded/>
        <record.skip>false</record.skip>
      </properties>
    </profile>
    <!-- A test that is named with -Dtest runs whatever its tags are. -->
    <profile>
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <tests.included/>
        <tests.excluded/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>

    <!-- -Dquick builds only the program. It neither compiles tests nor downloads their dependencies. -->
    <profile>
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-resources-plugin</artifactId>
              <executions><execution><id>default-testResources</id><phase>none</phase></execution></executions>
            </plugin>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
            </plugin>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <id>test-modules</id>
      <activation><property><name>!quick</name></property></activation>
      <modules>
        <module>tests/support</module>
        <module>tests/integration</module>
        <module>tests/conformance</module>
        <module>tests/e2e</module>
      </modules>
    </profile>
    <profile>
      <id>test-support</id>
      <activation><property><name>!quick</name></property><file><exists>${project.basedir}/src/test/java</exists></file></activation>
      <dependencies>
        <dependency><groupId>kontiki</groupId><artifactId>tests-support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
