package kontiki.integration.controlplane;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Assumptions;

/**
 * An API server on loopback, with controllers and a scheduler that a test starts and kills. Its
 * nodes have no kubelets.
 */
public final class LoopbackControlPlane implements AutoCloseable {
  /** The features that are on by default in 1.36, but not in 1.34. */
  private static final String FEATURE_GATES =
      "--feature-gates=DRAPartitionableDevices=true,DRAConsumableCapacity=true,DRADeviceTaints=true,DRADeviceBindingConditions=true,DRAExtendedResource=true,DeploymentReplicaSetTerminatingReplicas=true,HPAConfigurableTolerance=true,PodTopologyLabelsAdmission=true,NominatedNodeNameForExpectation=true,ClearingNominatedNodeNameAfterBinding=true";

  public final PkiDirectory pki;
  public final ApiClient client;
  private final Path directory;
  private final Optional<Path> kubernetes;
  private final int port = PeerProxyNetwork.freePort();
  private final List<ComponentProcess> processes = new ArrayList<>();

  /** With a directory of Kubernetes programs, it runs those instead of Kontiki's components. */
  public LoopbackControlPlane(Path root, Optional<Path> kubernetes) throws IOException {
    this.directory = Files.createTempDirectory(root, "cluster");
    this.kubernetes = kubernetes;
    ClusterPlan.Member member =
        new ClusterPlan.Member(SingleMemberFlags.NAME, List.of("127.0.0.1"));
    pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(List.of(member), List.of(), List.of()),
            InstantSource.system());
    client = ApiClient.unlimited(KubeConfig.load(kubeconfig("admin")), "test");
  }

  /** Returns the directory in KUBERNETES_BIN, or skips the test. */
  public static Optional<Path> requireKubernetes() {
    Optional<Path> programs = Optional.ofNullable(System.getenv("KUBERNETES_BIN")).map(Path::of);
    Assumptions.assumeTrue(
        programs.isPresent(),
        "the control plane of Kubernetes is missing: run .ci/install long, or set KUBERNETES_BIN to"
            + " its directory");
    return programs;
  }

  Path kubeconfig(String user) throws IOException {
    Path file = directory.resolve(user + ".kubeconfig");
    KubeConfig.of(
            "test",
            user,
            "https://127.0.0.1:" + port,
            Files.readString(pki.caCertificate(CertificateSet.API_SERVER)),
            Files.readString(pki.certificate(CertificateSet.API_SERVER, user)),
            Files.readString(pki.key(CertificateSet.API_SERVER, user)))
        .write(file);
    return file;
  }

  public void startApiServer() throws IOException, InterruptedException {
    processes.add(
        ComponentProcess.start(
            directory, "info", SingleMemberFlags.flags(directory.resolve("store"), pki)));
    start(
        apiServerFlags(storeUrl()),
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        "--runtime-config=resource.k8s.io/v1alpha3=true");
    awaitApiServer();
    create(ServiceAccount.class, "{metadata: {name: default}}");
  }

  List<String> apiServerFlags(String storeUrl) {
    List<String> flags = new ArrayList<>(TestControlPlane.apiServerFlags(pki, storeUrl));
    flags.removeIf(
        flag -> flag.matches("--(encryption|secure-port|node-client|enable-bootstrap).*"));
    flags.addAll(
        List.of(
            "--bind-address=127.0.0.1",
            "--secure-port=" + port,
            "--authorization-mode=Node,RBAC",
            "--default-not-ready-toleration-seconds=100000",
            "--default-unreachable-toleration-seconds=100000",
            "--service-cluster-ip-range=10.96.0.0/16",
            "--proxy-client-cert-file=" + pki.certificate(CertificateSet.API_SERVER, "front-proxy"),
            "--proxy-client-key-file=" + pki.key(CertificateSet.API_SERVER, "front-proxy"),
            "--service-account-issuer=https://kubernetes.default.svc"));
    return flags;
  }

  void awaitApiServer() throws InterruptedException {
    FederationCluster.await(
        "the API server",
        () ->
            client.get("/readyz").length > 0
                && client.resource(Namespace.class).find("default").isPresent());
  }

  /** Suspends the API server until the result is closed. */
  AutoCloseable pauseApiServer() throws IOException, InterruptedException {
    return processes.get(1).pause();
  }

  /** Returns the lines with this text from the logs of all components. */
  List<String> logLinesWith(String text) {
    return processes.stream()
        .flatMap(process -> process.lines().stream())
        .filter(line -> line.contains(text))
        .toList();
  }

  String storeUrl() throws IOException, InterruptedException {
    return "https://127.0.0.1:" + processes.getFirst().port("listening address=");
  }

  /** Starts the controllers, with flags for both implementations and for Kubernetes alone. */
  public ComponentProcess startControllers(List<String> flags, String... kubernetesFlags)
      throws IOException {
    String command = kubernetes.isPresent() ? "controller-manager" : "controllers";
    List<String> arguments =
        new ArrayList<>(
            List.of(command, "--kubeconfig=" + kubeconfig("controllers"), "--leader-elect=false"));
    arguments.addAll(flags);
    return start(arguments, kubernetesFlags);
  }

  /** Starts a scheduler with more fields in its configuration file. */
  public ComponentProcess startScheduler(String fields, String... kubernetesFlags)
      throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "scheduler", ".yaml"),
            """
            apiVersion: kubescheduler.config.k8s.io/v1
            kind: KubeSchedulerConfiguration
            clientConnection: {kubeconfig: %s, qps: 1000, burst: 1000}
            leaderElection: {leaderElect: false}
            %s
            """
                .formatted(kubeconfig("scheduler"), fields));
    return start(List.of("scheduler", "--config=" + file, "--secure-port=0"), kubernetesFlags);
  }

  private ComponentProcess start(List<String> arguments, String... kubernetesFlags)
      throws IOException {
    if (kubernetes.isEmpty()) {
      processes.add(ComponentProcess.start(directory, "info", arguments));
    } else {
      List<String> command = new ArrayList<>(arguments);
      command.set(0, kubernetes.get().resolve("kube-" + arguments.getFirst()).toString());
      command.add(FEATURE_GATES);
      command.addAll(List.of(kubernetesFlags));
      processes.add(ComponentProcess.launch(directory, arguments.getFirst(), "", command));
    }
    return processes.getLast();
  }

  <T extends HasMetadata> Resource<T> resource(Class<T> type) {
    return client.resource(type).inNamespace("default");
  }

  <T extends HasMetadata> List<T> list(Class<T> type) {
    return resource(type).listAll(ListOptions.ALL).items();
  }

  static <T> T parse(Class<T> type, String yaml) {
    return Json.read(
        Yaml.parseObject(yaml.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {})
            .toString()
            .getBytes(StandardCharsets.UTF_8),
        type);
  }

  <T extends HasMetadata> T create(Class<T> type, String yaml) {
    return resource(type).create(parse(type, yaml));
  }

  /** Creates a node with one CPU. */
  void node(String name, String labels) {
    create(
        Node.class,
        "{metadata: {name: %s, labels: {%s}}, status: {capacity: {cpu: '1', memory: 1Gi, pods: '200'}}}"
            .formatted(name, labels));
  }

  /** Creates a pod that tolerates nodes that are not ready. */
  void pod(String name, String limits, String fields) {
    create(
        Pod.class,
        "{metadata: {name: %s}, spec: {containers: [{name: c, image: i, command: [run], resources: {limits: {%s}}}], terminationGracePeriodSeconds: 0, tolerations: [{operator: Exists}], %s}}"
            .formatted(name, limits, fields));
  }

  @Override
  public void close() {
    client.close();
    processes.reversed().forEach(ComponentProcess::close);
  }
}
