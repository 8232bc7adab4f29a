package kontiki.node.kubelet;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.shutdown.HostShutdownDetector;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A kubelet with an in-memory API server, its own certificates, and a client for the kubelet API.
 */
public final class KubeletUnderTest implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  public static final String NODE = "n1";

  private final KubeletConfig config;
  private final Kubelet.Dependencies around;
  private final MemoryApi api;
  private final ApiClient client;
  private final TlsIdentity apiServer;
  private final TlsIdentity node;
  private final HttpsClient https;
  private Kubelet kubelet;

  /**
   * Creates the certificates of a single-node cluster whose container runtime has its own address.
   */
  public static PkiDirectory certificates(Path directory, String runtime) {
    return PkiDirectory.create(
        directory,
        ClusterPlan.of(
            List.of(new ClusterPlan.Member("m1", List.of())),
            List.of(new ClusterPlan.NodePlan(NODE, List.of(runtime))),
            List.of()),
        InstantSource.system());
  }

  /** Prepares everything and starts the kubelet. */
  public KubeletUnderTest(Path directory, PkiDirectory pki, String cgroupRoot, CriRuntime runtime)
      throws IOException {
    this(directory, pki, cgroupRoot, runtime, KubeletSettings.DEFAULT);
  }

  /** Starts a kubelet with custom settings. */
  public KubeletUnderTest(
      Path directory,
      PkiDirectory pki,
      String cgroupRoot,
      CriRuntime runtime,
      KubeletSettings settings)
      throws IOException {
    this(directory, pki, cgroupRoot, runtime, settings, InstantSource.system());
  }

  KubeletUnderTest(
      Path directory,
      PkiDirectory pki,
      String cgroupRoot,
      CriRuntime runtime,
      KubeletSettings settings,
      InstantSource clock)
      throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can create cgroups");
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    config =
        new KubeletConfig(
            NODE,
            List.of("127.0.0.1"),
            directory.resolve("kubelet"),
            directory.resolve("pod-logs"),
            0,
            List.of("10.96.0.10"),
            "cluster.local",
            "docker.io/kontiki/pause:1",
            cgroupRoot,
            settings);
    api = new MemoryApi(InstantSource.system(), new Random(7));
    api.permit("kube-apiserver-kubelet-client");
    client = new ApiClient(api);
    around =
        new Kubelet.Dependencies(
            runtime,
            client,
            identity(pki, NODE + "-client"),
            TlsIdentity.load(
                pki.certificate(set, NODE), pki.key(set, NODE), pki.caCertificate(set)),
            TlsIdentity.trusting(pki.caCertificate(set)),
            new LinuxMounter(),
            new CgroupManager(Path.of("/sys/fs/cgroup")),
            clock);
    apiServer = identity(pki, "apiserver");
    node = identity(pki, NODE + "-client");
    https = HttpsClient.create(apiServer);
    kubelet = Kubelet.start(config, around);
  }

  private static TlsIdentity identity(PkiDirectory pki, String name) {
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    return TlsIdentity.load(pki.certificate(set, name), pki.key(set, name), pki.caCertificate(set));
  }

  /** Returns the API server's kubelet client identity. */
  public TlsIdentity apiServer() {
    return apiServer;
  }

  /** Returns a node's identity, which is valid only for the API server. */
  public TlsIdentity nodeIdentity() {
    return node;
  }

  public ApiClient client() {
    return client;
  }

  public KubeletConfig config() {
    return config;
  }

  /** Stops the kubelet as if it were killed, and starts a new one on the same directories. */
  public void restart() throws IOException {
    kubelet.close();
    kubelet = Kubelet.start(config, around);
  }

  /** Restarts the kubelet with one KubeletConfiguration field changed. */
  public void restartWith(String field, Object value) throws IOException {
    kubelet.close();
    kubelet =
        Kubelet.start(
            new KubeletConfig(
                NODE,
                config.nodeIps(),
                config.rootDir(),
                config.logDir(),
                0,
                config.clusterDns(),
                config.clusterDomain(),
                config.pauseImage(),
                config.cgroupRoot(),
                config.settings().with(field, value)),
            around);
  }

  /** Sets whether the API server is unreachable. */
  public void setApiServerUnreachable(boolean away) {
    api.faults(away ? (method, path) -> MemoryApi.Fault.LOST_REQUEST : MemoryApi.Faults.NONE);
  }

  /** Simulates SIGTERM while systemd reports the given system state. */
  public void shutDown(String state) {
    kubelet.shutDown(new HostShutdownDetector(List.of("echo", state)));
  }

  public void stop() {
    kubelet.close();
  }

  public void startAgain() throws IOException {
    kubelet = Kubelet.start(config, around);
  }

  @Override
  public void close() {
    kubelet.close();
    https.close();
    client.close();
  }

  /** Sends a GET request to the kubelet API. */
  public HttpResponse<InputStream> get(String path) throws IOException, InterruptedException {
    return https.send(HttpRequest.newBuilder(address(path)).build());
  }

  public HttpResponse<InputStream> post(String path) throws IOException, InterruptedException {
    return https.send(
        HttpRequest.newBuilder(address(path)).POST(HttpRequest.BodyPublishers.noBody()).build());
  }

  /** Returns the URL of a path on the kubelet API. */
  public URI address(String path) {
    InetSocketAddress address = kubelet.addresses().getFirst();
    return URI.create("https://127.0.0.1:" + address.getPort() + path);
  }

  public String text(String path) throws IOException, InterruptedException {
    try (InputStream body = get(path).body()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  public Resource<Pod> pods() {
    return client.resource(Pod.class).inNamespace("default");
  }

  /** Returns a container of the sample image that runs a shell command. */
  public static Container shell(String name, String line) {
    return new ContainerBuilder()
        .withName(name)
        .withImage("kontiki/kubia")
        .withCommand("/bin/sh", "-c", line)
        .build();
  }

  /** Parses an object from YAML. */
  public static <T> T yaml(Class<T> type, String text) {
    return Json.read(
        kontiki.orchestrator.api.tree.Json.write(
            Yaml.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {})),
        type);
  }

  /** Creates a pod from its spec in YAML. Its containers get the sample image. */
  public Pod create(String name, String spec) {
    PodSpec parsed = yaml(PodSpec.class, spec);
    PodSpecContainers.all(parsed).forEach(container -> container.setImage(FakeNode.IMAGE));
    return create(name, parsed);
  }

  /** Creates a pod from YAML, and waits until it is ready. */
  public Pod run(String name, String spec) {
    create(name, spec);
    return await(name, "ready", KubeletUnderTest::ready);
  }

  public void awaitEvent(String text) {
    await(
        () -> "no event with " + text,
        () ->
            client
                .resource(Event.class)
                .listAll(ListOptions.ALL)
                .items()
                .toString()
                .contains(text));
  }

  /** Creates a pod that is bound to the node. */
  public Pod create(String name, PodSpec spec) {
    return pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .addToLabels("app", name)
                .endMetadata()
                .withSpec(
                    new PodSpecBuilder(spec)
                        .withNodeName(NODE)
                        .withTerminationGracePeriodSeconds(
                            spec.getTerminationGracePeriodSeconds() == null
                                ? 5L
                                : spec.getTerminationGracePeriodSeconds())
                        .build())
                .build());
  }

  public void delete(String name) {
    pods().delete(name, DeleteOptions.DEFAULT);
  }

  /** Waits until the pod matches the condition. */
  public Pod await(String name, String what, Predicate<Pod> condition) {
    Pod[] last = new Pod[1];
    await(
        () -> what + ": " + (last[0] == null ? "no pod" : last[0].getStatus()),
        () -> {
          Optional<Pod> found = pods().find(name);
          last[0] = found.orElse(null);
          return found.isPresent()
              && found.get().getStatus() != null
              && condition.test(found.get());
        });
    return last[0];
  }

  public void awaitGone(String name) {
    await(() -> name + " still exists", () -> pods().find(name).isEmpty());
  }

  public static boolean is(Pod pod, String conditionType) {
    return pod.getStatus().getConditions().stream()
        .anyMatch(condition ->
            condition.getType().equals(conditionType) && condition.getStatus().equals("True"));
  }

  public static boolean ready(Pod pod) {
    return is(pod, "Ready");
  }

  /** A condition that may throw. */
  public interface Condition {
    boolean holds() throws Exception;
  }

  /** Waits until the condition holds, and fails with the message on timeout. */
  public static void await(Supplier<String> message, Condition condition) {
    try {
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(20))
          .atMost(TIMEOUT)
          .until(condition::holds);
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError(message.get(), timeout);
    }
  }
}
