package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.integration.architecture.CompiledClass.Member;
import org.junit.jupiter.api.Test;

/** Enforces the style rules that can be checked automatically. */
class StyleTest {
  /** Packages and classes that may open a TCP listener, and why. */
  private static final Set<String> LISTENERS =
      Set.of(
          // The shared server. All product listeners are created here, so none can be plaintext.
          "kontiki.pki.transport",
          // Resolvers in pods support only plaintext DNS: docs/decisions/0012-cluster-dns.md.
          "kontiki.node.proxy.dns.DnsTcpServer",
          // Accepts connections that the kernel redirects to loopback:
          // docs/decisions/0020-userspace-proxy.md.
          "kontiki.node.proxy.relay.TcpRelay",
          // Accepts external traffic, with and without TLS: docs/decisions/0018-gateway.md.
          "kontiki.node.gateway.wire.GatewayServer",
          // The local ports of 'ctl port-forward' carry the user's own protocol, on loopback by
          // default.
          "kontiki.orchestrator.cli.stream.PortForwardLocalListener",
          // The Unix socket of the fake container runtime used while recording AOT caches.
          "kontiki.node.setup.cli.aot.FakeCriServer",
          // Unix sockets only, such as the one at which device plugins register.
          "kontiki.node.cri.UnixSockets",
          // A byte-level proxy between members, on loopback, that cuts and delays their traffic.
          "kontiki.chaos.fault",
          // The endpoints of that proxy, on loopback and in the containers' network.
          "kontiki.chaos.container");

  /** The reviewed suppressions. Nothing else may be suppressed. */
  private static final Set<String> REVIEWED_SUPPRESSIONS = Set.of();

  private static final Pattern SLEEP =
      Pattern.compile(
          "Thread\\.sleep|TimeUnit\\.[A-Z]+\\.sleep|LockSupport\\.park"
              + "|new CountDownLatch\\(1\\)\\s*\\.await\\([^)]");
  private static final Pattern LATCH = Pattern.compile("(\\w+) =\\s+new CountDownLatch\\(1\\)");

  /** Tests whose fakes wait for a fixed time, because that is the behavior that they imitate. */
  private static final Set<String> SIMULATED_TIMERS =
      Set.of("ElectionTimerStopperTest.java", "ApiClientTest.java");

  private static final Pattern MOCKS = Pattern.compile("org\\.mockito|easymock|powermock|jmockit");

  @Test
  void noTestSleepsOrMocks() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (ModuleGraph.Module module : ModuleGraph.ALL_MODULES) {
      for (Path file : ModuleGraph.javaFiles(module.testSources())) {
        if (file.endsWith("StyleTest.java")) {
          continue;
        }
        String text = Files.readString(file);
        boolean isTimer = SIMULATED_TIMERS.contains(file.getFileName().toString());
        if (SLEEP.matcher(text).find()
            || (!isTimer && sleepsOnLatch(text))
            || MOCKS.matcher(text).find()) {
          wrong.add(ModuleGraph.ROOT.relativize(file).toString());
        }
      }
    }
    assertThat(wrong)
        .as("tests that sleep (wait for a condition with Awaitility) or mock")
        .isEmpty();
  }

  /** The profile "cluster" looks for tests only in these two modules. */
  @Test
  void clusterTestsAreInTheModulesThatRunThem() throws IOException {
    List<Path> wrong = new ArrayList<>();
    for (ModuleGraph.Module module : ModuleGraph.ALL_MODULES) {
      if (module.directory().matches("tests/(conformance|e2e)")) {
        continue;
      }
      for (Path file : ModuleGraph.javaFiles(module.testSources())) {
        if (file.toString().endsWith("Test.java")
            && Files.readString(file).contains("@Tag(\"cluster\")")) {
          wrong.add(file);
        }
      }
    }
    assertThat(wrong).as("move them to tests/conformance or tests/e2e").isEmpty();
  }

  /** Logback collects lines in an ArrayList, which fails if a thread logs while a test reads. */
  @Test
  void capturedLogsAreThreadSafe() throws IOException {
    List<Path> wrong = new ArrayList<>();
    for (ModuleGraph.Module module : ModuleGraph.ALL_MODULES) {
      for (Path file : ModuleGraph.javaFiles(module.testSources())) {
        String text = Files.readString(file);
        if (text.contains("new ListAppender<") && !text.contains(".list = new CopyOnWrite")) {
          wrong.add(file);
        }
      }
    }
    assertThat(wrong).as("tests whose ListAppender has no CopyOnWriteArrayList").isEmpty();
  }

  /** Finds a timed wait on a latch that nothing counts down. */
  private static boolean sleepsOnLatch(String source) {
    return LATCH
        .matcher(source)
        .results()
        .map(latch -> latch.group(1))
        .anyMatch(name ->
            Pattern.compile("\\b" + name + "\\.await\\([^)]").matcher(source).find()
                && !Pattern.compile("\\b" + name + "((\\.|::)countDown|[,)])")
                    .matcher(source)
                    .find());
  }

  @Test
  void detectsSleepingOnALatch() {
    String waiting = "var never = new CountDownLatch(1); never.await(5, MILLISECONDS);";
    assertThat(sleepsOnLatch(waiting)).isTrue();
    assertThat(sleepsOnLatch(waiting + "never.countDown();")).isFalse();
  }

  /** Those classes can change in any release of gRPC. */
  @Test
  void nothingImportsTheInternalsOfGrpc() throws IOException {
    Pattern internal = Pattern.compile("import (static )?io\\.grpc\\.[iI]nternal");
    for (ModuleGraph.Module module : ModuleGraph.MODULES) {
      for (Path file : ModuleGraph.javaFiles(module.sources())) {
        assertThat(internal.matcher(Files.readString(file)).find()).as("%s", file).isFalse();
      }
    }
  }

  @Test
  void allSuppressionsAreReviewed() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (ModuleGraph.Module module : ModuleGraph.MODULES) {
      for (Path file : ModuleGraph.javaFiles(module.sources())) {
        String name = ModuleGraph.ROOT.relativize(file).toString();
        if (Files.readString(file).contains("@SuppressWarnings")
            && !REVIEWED_SUPPRESSIONS.contains(name)) {
          wrong.add(name);
        }
      }
    }
    assertThat(wrong).as("suppressions that are not in the reviewed list").isEmpty();
  }

  @Test
  void replicatedCodeNeverIteratesInHashOrder() {
    assertThat(
            accesses(
                "kvstore/mvcc",
                target ->
                    Set.of("java.util.HashMap", "java.util.HashSet").contains(target.owner())
                        || (Set.of("java.util.Map", "java.util.Set").contains(target.owner())
                            && Set.of("of", "ofEntries", "copyOf").contains(target.name()))))
        .isEmpty();
  }

  @Test
  void pureModulesHaveNoClockRandomnessThreadOrSocket() {
    for (String pure : List.of("kvstore/mvcc", "orchestrator/api")) {
      assertThat(accesses(pure, StyleTest::isEffect)).as("effects in %s", pure).isEmpty();
    }
  }

  @Test
  void onlyTheTransportOpensTcpListeners() {
    Set<String> listeners =
        Set.of(
            "java.net.ServerSocket",
            "java.nio.channels.ServerSocketChannel",
            "java.nio.channels.AsynchronousServerSocketChannel",
            "javax.net.ServerSocketFactory",
            "javax.net.ssl.SSLServerSocketFactory",
            "com.sun.net.httpserver.HttpServer",
            "io.netty.bootstrap.ServerBootstrap",
            "io.grpc.netty.NettyServerBuilder");
    assertThat(
            accesses(
                target -> listeners.contains(target.owner()),
                one -> LISTENERS.stream().noneMatch(allowed -> ModuleGraph.isIn(one, allowed))))
        .isEmpty();
  }

  /**
   * Plaintext ports and unverified peers must be explicit choices, made by the datastore's
   * operator.
   */
  @Test
  void onlyTheStoreAllowsPlaintextOrUnverifiedPeers() {
    Set<String> without = Set.of("listenPlain", "withoutVerification", "believing");
    assertThat(
            accesses(
                target ->
                    without.contains(target.name())
                        && ModuleGraph.isIn(target.owner(), "kontiki.pki.transport"),
                one ->
                    !one.startsWith("kontiki.kvstore.server.ClientListeners")
                        // External load balancers call health check node ports without TLS, as
                        // Kubernetes specifies.
                        && !one.startsWith("kontiki.node.proxy.ServiceHealthServer")
                        // Loopback only: docs/decisions/0033-dashboard.md.
                        && !one.equals("kontiki.orchestrator.dashboard.Dashboard")
                        // Enabled by --kubeadm-kubelet-insecure-tls.
                        && !one.equals("kontiki.orchestrator.apiserver.outbound.KubeadmKubelets")
                        // Its deprecated method forwards to the new name.
                        && !one.equals("kontiki.pki.transport.TlsIdentity")
                        // Enabled by --insecure-skip-tls-verify.
                        && !one.equals("kontiki.kvstore.cli.KvConnectionConfig")
                        // Enabled by --discovery-insecure-skip-tls-verify.
                        && !one.equals("kontiki.kvstore.server.DiscoveryOptions")
                        && !one.startsWith("kontiki.kvstore.server.MemberCertificates")))
        .isEmpty();
  }

  @Test
  void onlyOneClassParsesCertificateSubjects() {
    assertThat(
            accesses(
                target ->
                    target.owner().startsWith("javax.naming.ldap.")
                        || target.name().equals("getRDNs"),
                one -> true))
        .as("use CertificateSubject")
        .isEmpty();
  }

  @Test
  void userRegexesAreSizeCheckedBeforeCompiling() {
    assertThat(
            accesses(
                target ->
                    target.owner().equals("com.google.re2j.Pattern")
                        && target.name().equals("compile"),
                one -> !one.equals("kontiki.orchestrator.api.value.RegularExpressions")))
        .as("use RegularExpressions.compile")
        .isEmpty();
  }

  /** Returns the forbidden accesses in the classes of all modules. */
  private static List<String> accesses(
      Predicate<Member> forbidden, Predicate<String> isForbiddenTo) {
    return accesses(
        ModuleGraph.MODULES.stream()
            .flatMap(module -> CompiledClass.of(module).stream())
            .filter(one -> isForbiddenTo.test(one.name())),
        forbidden);
  }

  private static List<String> accesses(String directory, Predicate<Member> forbidden) {
    return accesses(CompiledClass.ofModule(directory).stream(), forbidden);
  }

  private static List<String> accesses(Stream<CompiledClass> classes, Predicate<Member> forbidden) {
    return classes
        .flatMap(one ->
            one.usedMembers().stream().filter(forbidden).map(used -> one.name() + " uses " + used))
        .toList();
  }

  @Test
  void findsAccesses() {
    assertThat(accesses("pki/base", StyleTest::isEffect))
        .contains("kontiki.base.time.Poller uses " + new Member("java.lang.Thread", "sleep"));
  }

  private static boolean isEffect(Member target) {
    String owner = target.owner();
    String name = target.name();
    return switch (owner) {
      case "java.lang.System" -> name.equals("currentTimeMillis") || name.equals("nanoTime");
      case "java.lang.Math" -> name.equals("random");
      case "java.time.Instant", "java.time.LocalDateTime", "java.time.ZonedDateTime" ->
          name.equals("now");
      case "java.util.UUID" -> name.equals("randomUUID");
      case "java.lang.Thread" -> !name.equals("currentThread") && !name.equals("interrupt");
      default ->
          owner.equals("java.util.Random")
              || owner.equals("java.security.SecureRandom")
              || owner.equals("java.util.concurrent.ThreadLocalRandom")
              || owner.equals("java.util.concurrent.Executors")
              || owner.startsWith("java.net.Socket")
              || owner.equals("java.io.FileOutputStream")
              || owner.equals("java.io.FileInputStream");
    };
  }
}
