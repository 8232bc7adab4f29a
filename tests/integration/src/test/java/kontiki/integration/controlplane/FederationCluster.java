package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.node.host.Main;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A control plane on loopback with its own CA. Its datastore is always Kontiki's. */
final class FederationCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  final String name;
  final Path directory;
  final int port = PeerProxyNetwork.freePort();
  final KubeConfig config;
  final ClusterClient client;

  private final int storePort = PeerProxyNetwork.freePort();
  private final PkiDirectory pki;
  private final Optional<Path> kubernetes;
  private final String kubeconfigFlag;
  private final List<ComponentProcess> controlPlane = new ArrayList<>();
  private final Map<String, ComponentProcess> federation = new HashMap<>();

  /** With a directory of Kubernetes programs, it runs those instead of Kontiki's components. */
  FederationCluster(Path root, String name, Optional<Path> kubernetes) throws IOException {
    this.name = name;
    this.kubernetes = kubernetes;
    directory = Files.createDirectories(root.resolve(name));
    ClusterPlan.Member member =
        new ClusterPlan.Member(SingleMemberFlags.NAME, List.of("127.0.0.1"));
    pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(List.of(member), List.of(), List.of()),
            InstantSource.system());
    config =
        KubeConfig.of(
            name,
            "admin",
            "https://127.0.0.1:" + port,
            Files.readString(pki.caCertificate(CertificateSet.API_SERVER)),
            Files.readString(pki.certificate(CertificateSet.API_SERVER, "admin")),
            Files.readString(pki.key(CertificateSet.API_SERVER, "admin")));
    config.write(directory.resolve("kubeconfig"));
    kubeconfigFlag = "--kubeconfig=" + directory.resolve("kubeconfig");
    client = new ClusterClient(config);
  }

  /** Waits for a condition, also while an API server is down. */
  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    AtomicReference<ApiException> lastError = new AtomicReference<>();
    try {
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(200))
          .atMost(TIMEOUT)
          .until(() -> {
            try {
              return condition.getAsBoolean();
            } catch (ApiException e) {
              lastError.set(e);
              return false;
            }
          });
    } catch (ConditionTimeoutException _) {
      throw new AssertionError("timed out waiting for " + what, lastError.get());
    }
  }

  void start() throws IOException, InterruptedException {
    String storeUrl = "https://127.0.0.1:" + storePort;
    List<String> store = new ArrayList<>(SingleMemberFlags.flags(directory.resolve("store"), pki));
    store.replaceAll(flag -> flag.replaceFirst("(-client-urls=).*", "$1" + storeUrl));
    List<String> api = new ArrayList<>(TestControlPlane.apiServerFlags(pki, storeUrl));
    api.removeIf(flag -> flag.matches("--(encryption|secure-port|node-client|enable-bootstrap).*"));
    api.addAll(
        List.of(
            "--bind-address=127.0.0.1",
            "--secure-port=" + port,
            "--authorization-mode=Node,RBAC",
            "--service-account-issuer=https://kubernetes.default.svc"));
    List<String> controllers =
        List.of(
            "controllers",
            kubeconfigFlag,
            "--leader-elect=false",
            "--node-monitor-grace-period=1h",
            "--root-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
            "--cluster-signing-kube-apiserver-client-cert-file="
                + pki.caCertificate(CertificateSet.API_SERVER),
            "--cluster-signing-kube-apiserver-client-key-file="
                + pki.caKey(CertificateSet.API_SERVER));
    List<String> scheduler = List.of("scheduler", kubeconfigFlag, "--leader-elect=false");
    if (kubernetes.isPresent()) {
      controlPlane.add(ComponentProcess.start(directory, "info", store));
      controlPlane.getFirst().port("listening address=");
      startKubernetes(
          "kube-apiserver",
          api,
          "--advertise-address=127.0.0.1",
          "--endpoint-reconciler-type=none");
      await("kube-apiserver", this::isReady);
      startKubernetes(
          "kube-controller-manager",
          controllers,
          "--secure-port=0",
          "--flex-volume-plugin-dir=" + directory.resolve("plugins"));
      startKubernetes("kube-scheduler", scheduler, "--secure-port=0");
    } else {
      List<String> plus = List.of("+");
      controlPlane.add(
          ComponentProcess.start(
              directory,
              "info",
              Stream.of(List.of("together"), store, plus, api, plus, controllers, plus, scheduler)
                  .flatMap(List::stream)
                  .toList()));
      controlPlane.getFirst().port("ready addresses=");
    }
    await(
        "the cluster " + name,
        () -> client.find(ApiKind.SERVICE_ACCOUNT, "default", "default").isPresent());
  }

  private boolean isReady() {
    try (ApiTransport.Answer response = client.connection().open("/readyz", "*/*")) {
      return response.status() == 200;
    }
  }

  private void startKubernetes(String program, List<String> arguments, String... more)
      throws IOException {
    List<String> command = new ArrayList<>(arguments);
    command.set(0, kubernetes.orElseThrow().resolve(program).toString());
    command.addAll(List.of(more));
    controlPlane.add(ComponentProcess.launch(directory, program, "", command));
  }

  /** Kills the control plane, replaces one data directory with another, and starts it again. */
  void copyData(String from, String to) throws IOException, InterruptedException {
    controlPlane.forEach(ComponentProcess::close);
    controlPlane.clear();
    Path source = Files.createDirectories(directory.resolve(from));
    DirectoryTrees.delete(directory.resolve(to));
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
      }
    }
    start();
  }

  /** Starts "hub" or "agent", after killing the one that is running. */
  void restart(String component) throws IOException {
    kill(component);
    List<String> arguments =
        List.of(
            "federation", component, kubeconfigFlag, "--interval=500ms", "--leader-elect=false");
    federation.put(
        component,
        ComponentProcess.launch(directory, component, "info", ComponentProcess.command(arguments)));
  }

  void kill(String component) {
    Optional.ofNullable(federation.remove(component)).ifPresent(ComponentProcess::close);
  }

  /**
   * Runs a subcommand of {@code kontiki federation}, checks its exit code and returns its output.
   */
  String run(int code, String command) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int actual =
        Main.run(writer, writer, ("federation " + command + " " + kubeconfigFlag).split(" +", -1));
    assertThat(actual).as("%s: %s", command, output).isEqualTo(code);
    return output.toString();
  }

  @Override
  public void close() {
    federation.values().forEach(ComponentProcess::close);
    controlPlane.forEach(ComponentProcess::close);
    client.close();
  }
}
