package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;
import kontiki.chaos.cluster.FaultyDisk;
import kontiki.chaos.fault.FaultKind;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * A cluster dedicated to one run, managed with {@code kontiki up} and {@code kontiki down}, with
 * its own data directory and kubeconfig. A host can run only one cluster: if another is running,
 * {@code up} fails and changes nothing. The supervisor restarts components that exit.
 */
final class ChaosKubernetesCluster implements AutoCloseable {
  /** The DNS address that the nodes provide to pods. */
  static final String CLUSTER_DNS = "10.96.0.10";

  /** The address of this host on the node network. */
  private static final String HOST_ADDRESS = "10.200.0.1";

  /** The size of a node's disk: several times the free space that the node requires. */
  private static final int DISK_MEBIBYTES = 4096;

  private static final int LOG_DISK_MEBIBYTES = 512;

  /** The last byte of the first node's address. */
  private static final int FIRST_NODE_HOST = 11;

  private static final int API_PORT = 6443;
  private static final int KUBELET_PORT = 10250;
  private static final int FIRST_STORE_PORT = 2379;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String RUNNING = "running";

  /** A supervised process. The PID is 0 while it is not running. */
  record Component(String name, String phase, long pid) {
    /** Returns the name without the member or node, such as {@code store} or {@code kubelet}. */
    String type() {
      return name.startsWith("store-") ? "store" : name.substring(name.indexOf('/') + 1);
    }

    Optional<String> node() {
      return name.contains("/")
          ? Optional.of(name.substring(0, name.indexOf('/')))
          : Optional.empty();
    }

    boolean isRunning() {
      return phase.equals(RUNNING) && ProcessHandle.of(pid).isPresent();
    }
  }

  private final Path runDirectory;
  private final Path data;
  private final String launcher;
  private final int members;
  private final int nodes;
  private final List<FaultKind> faults;
  private final Map<Path, FaultyDisk> disks = new LinkedHashMap<>();
  private volatile @Nullable Process currentCommand;
  private boolean closed;

  /**
   * @param runDirectory the run directory; the cluster's data goes in a subdirectory
   * @param launcher the {@code kontiki} executable
   * @param faults those of the run, which may need a small heap, or file systems that are backed by
   *     files in the run directory
   */
  ChaosKubernetesCluster(
      Path runDirectory, String launcher, int members, int nodes, List<FaultKind> faults) {
    this.runDirectory = runDirectory.toAbsolutePath();
    this.data = this.runDirectory.resolve("cluster");
    this.launcher = launcher;
    this.members = members;
    this.nodes = nodes;
    this.faults = faults;
  }

  /**
   * Starts the cluster and waits until every node is ready.
   *
   * @throws IOException with the error from {@code up} if it fails
   */
  void start() throws IOException, InterruptedException {
    List<FaultKind> resources = ResourceFaultInjector.resources(faults);
    mountDisks(
        resources.contains(FaultKind.EXHAUST_DISK) || resources.contains(FaultKind.EXHAUST_INODES));
    // Use separate processes so that each component can be killed independently.
    var options =
        new ArrayList<>(
            List.of(
                "--isolated", "--members=" + members, "--nodes=" + nodes, "--processes=separate"));
    if (resources.contains(FaultKind.EXHAUST_HEAP)) {
      options.add("--jvm-options=control-plane=-Xmx" + HeapFiller.HEAP_MEBIBYTES + "m");
    }
    runKontiki("up", options.toArray(String[]::new));
  }

  private void mountDisks(boolean forAllComponents) throws IOException {
    if (forAllComponents || faults.contains(FaultKind.FULL_DISK)) {
      for (String node : nodes()) {
        mount(data.resolve("nodes").resolve(node), DISK_MEBIBYTES);
      }
    }
    if (forAllComponents) {
      for (int member = 1; member <= members; member++) {
        mount(data.resolve("store/m" + member), DISK_MEBIBYTES);
      }
      mount(data.resolve("log"), LOG_DISK_MEBIBYTES);
    }
  }

  private void mount(Path directory, int mebibytes) throws IOException {
    disks.put(directory, FaultyDisk.mount(directory, runDirectory, mebibytes));
  }

  /** Returns the disk of a component's data, or that of the logs if it has no data. */
  FaultyDisk disk(Component component) {
    Path directory =
        component.type().equals("store")
            ? data.resolve(component.name().replace('-', '/'))
            : component.node().map(data.resolve("nodes")::resolve).orElse(data.resolve("log"));
    return Objects.requireNonNull(disks.get(directory), "the run has no disk at " + directory);
  }

  /** Returns where a component serves other components, if it does. */
  Optional<InetSocketAddress> address(Component component) {
    return switch (component.type()) {
      case "apiserver" -> Optional.of(new InetSocketAddress(HOST_ADDRESS, API_PORT));
      case "store" -> {
        URI member =
            storeMembers()
                .get(Integer.parseInt(component.name().substring("store-m".length())) - 1);
        yield Optional.of(new InetSocketAddress(member.getHost(), member.getPort()));
      }
      case "kubelet" ->
          component
              .node()
              .map(node ->
                  new InetSocketAddress(
                      "10.200.0." + (FIRST_NODE_HOST + nodes().indexOf(node)), KUBELET_PORT));
      default -> Optional.empty();
    };
  }

  private void runKontiki(String command, String... options)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of(launcher, command, "--data-dir", data.toString()));
    words.addAll(List.of(options));
    Path log = runDirectory.resolve(command + ".log");
    var builder =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(log.toFile());
    // Leave the user's kubeconfig context unchanged.
    builder.environment().put("KUBECONFIG", runDirectory.resolve("kubeconfig").toString());
    builder.environment().remove("KONTIKI_JVM_OPTIONS");
    var process = builder.start();
    currentCommand = process;
    if (process.waitFor() != 0) {
      var lines = Files.readAllLines(log);
      String error =
          lines.stream()
              .filter(line -> line.startsWith("error: "))
              .findFirst()
              .map(line -> line.substring("error: ".length()))
              .orElse(lines.isEmpty() ? "no output" : lines.getLast());
      throw new IOException("kontiki " + command + ": " + error);
    }
  }

  /** Returns a client with the admin certificate. The caller must close it. */
  ApiClient connect() throws IOException {
    return ApiClient.connect(KubeConfig.load(data.resolve("admin.kubeconfig")));
  }

  /** Starts a DNS server on this host and makes it the nodes' upstream resolver. */
  FakeUpstreamDns startUpstreamDns() throws IOException {
    var server = FakeUpstreamDns.start(new InetSocketAddress(HOST_ADDRESS, 53));
    Files.writeString(data.resolve("resolv.conf"), "nameserver " + HOST_ADDRESS + "\n");
    return server;
  }

  List<URI> storeMembers() {
    return IntStream.range(0, members)
        .mapToObj(member -> URI.create("https://127.0.0.1:" + (FIRST_STORE_PORT + 2 * member)))
        .toList();
  }

  TlsIdentity storeIdentity() throws IOException {
    Path pki = data.resolve("pki/store-client");
    return TlsIdentity.load(pki.resolve("kv.crt"), pki.resolve("kv.key"), pki.resolve("ca.crt"));
  }

  List<String> nodes() {
    return IntStream.rangeClosed(1, nodes).mapToObj(node -> "kn" + node).toList();
  }

  /** Returns the components from the supervisor's latest state file, in its order. */
  List<Component> components() throws IOException {
    return Json.parseObject(Files.readAllBytes(data.resolve("run/state.json")))
        .objects("components")
        .stream()
        .map(each ->
            new Component(
                each.string("name", ""), each.string("phase", ""), each.integer("pid", 0)))
        .toList();
  }

  /** Kills a node's components, their children and its pods' containers, all at once. */
  void killAllOn(String node) throws IOException {
    var command = new ArrayList<>(List.of("kill", "-KILL"));
    for (var component : components()) {
      if (component.name.startsWith(node + "/") && component.pid > 0) {
        command.add(Long.toString(component.pid));
      }
    }
    // Containers are in the node's cgroups, and their monitor processes have the node's directory
    // in their command line.
    String group = "/kontiki/" + node + "/";
    String nodeDirectory = data.resolve("nodes").resolve(node) + "/";
    try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (fileContains(process.resolve("cgroup"), group)
            || fileContains(process.resolve("cmdline"), nodeDirectory)) {
          command.add(process.getFileName().toString());
        }
      }
    }
    // Ignore the exit code: kill fails if some of the processes have already exited.
    CommandRunner.tryRun("", command);
  }

  private static boolean fileContains(Path file, String words) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).contains(words);
    } catch (IOException exited) {
      return false;
    }
  }

  /** Returns whether the component is healthy in a new process within the timeout. */
  boolean awaitRestart(Component old, Duration timeout) throws IOException, InterruptedException {
    return new Poller(timeout, POLL_INTERVAL)
        .await(() ->
            components().stream()
                .anyMatch(
                    now -> now.name.equals(old.name) && now.pid != old.pid && now.isRunning()));
  }

  /**
   * Waits until every component is running and healthy.
   *
   * @throws IOException on timeout, naming the unhealthy components
   */
  void awaitHealthy(Duration timeout) throws IOException, InterruptedException {
    var poller = new Poller(timeout, POLL_INTERVAL);
    while (true) {
      var unhealthy = components().stream().filter(each -> !each.isRunning()).toList();
      if (unhealthy.isEmpty()) {
        return;
      }
      if (!poller.pause()) {
        throw new IOException(
            "components still unhealthy %s s after the faults: %s"
                .formatted(timeout.toSeconds(), unhealthy));
      }
    }
  }

  /**
   * Copies the component logs to the run directory, then stops and removes the cluster.
   *
   * @throws IOException with the error from {@code down} if it could not stop everything
   */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      // The cluster may still be starting.
      var starting = currentCommand;
      if (starting != null) {
        starting.destroy();
        starting.waitFor();
      }
      if (!Files.exists(data)) {
        return;
      }
      saveLogs();
      try {
        runKontiki("down", "--yes", "--grace-period", "0");
      } finally {
        for (var disk : disks.values()) {
          disk.closeIfMounted();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(
          "interrupted: delete the cluster with 'kontiki down --data-dir " + data + "'", e);
    }
  }

  private void saveLogs() throws IOException {
    Path logs = data.resolve("log");
    if (Files.isDirectory(logs)) {
      try (var files = Files.list(logs)) {
        for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
          Files.copy(log, runDirectory.resolve(log.getFileName()));
        }
      }
    }
  }
}
