package kontiki.chaos.kubernetes;

import java.io.Closeable;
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
import java.util.OptionalLong;
import java.util.stream.Stream;
import kontiki.base.limits.HeapFailpoint;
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
 * A cluster dedicated to one run, with all of its data in the run's directory. Each host's
 * supervisor restarts components that exit.
 */
abstract sealed class ChaosKubernetesCluster implements AutoCloseable
    permits SingleHostCluster, ThreeHostCluster {
  /** The DNS address that the nodes provide to pods. */
  static final String CLUSTER_DNS = "10.96.0.10";

  /** The size of a node's disk: several times the free space that the node requires. */
  static final int DISK_MEBIBYTES = 4096;

  static final int API_PORT = 6443;
  static final int KUBELET_PORT = 10250;
  static final int STORE_PORT = 2379;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String RUNNING = "running";

  /** A supervised process. The PID is 0 while it is not running. */
  record Component(String name, String phase, long pid) {
    /** Returns the name without the member or node, such as {@code store} or {@code kubelet}. */
    String type() {
      return name.startsWith("store-") ? "store" : name.substring(name.indexOf('/') + 1);
    }

    boolean isJvm() {
      return !type().equals("containerd");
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

  final Path runDirectory;
  final String launcher;
  final List<FaultKind> faults;
  private final Map<Path, FaultyDisk> disks = new LinkedHashMap<>();
  private volatile @Nullable Process currentCommand;
  private boolean closed;

  /**
   * @param runDirectory the run directory; the cluster's data goes in a subdirectory
   * @param launcher the {@code kontiki} executable
   * @param faults those of the run, which may need a small heap, or file systems that are backed by
   *     files in the run directory
   */
  ChaosKubernetesCluster(Path runDirectory, String launcher, List<FaultKind> faults) {
    this.runDirectory = runDirectory.toAbsolutePath();
    this.launcher = launcher;
    this.faults = faults;
  }

  /**
   * Starts the cluster and waits until every node is ready.
   *
   * @throws IOException with the error of the command that fails
   */
  abstract void start() throws IOException, InterruptedException;

  /** Copies the logs to the run directory, and stops whatever {@link #start} has started. */
  abstract void remove() throws IOException, InterruptedException;

  /** Returns the data directory of a component's host. */
  abstract Path dataDirectory(Component component);

  /** Returns the data directory that has the credentials of the run's clients. */
  abstract Path adminDirectory();

  /** Returns the mount point of the disk to which a component writes. */
  abstract Path diskDirectory(Component component);

  /** Returns where a component serves other components, if it does. */
  abstract Optional<InetSocketAddress> address(Component component);

  /** Starts a DNS server on this machine, which is the nodes' upstream resolver. */
  abstract FakeUpstreamDns startUpstreamDns() throws IOException;

  abstract List<URI> storeMembers();

  abstract List<String> nodes();

  /** Returns the components from the supervisors' latest state files, in their order. */
  abstract List<Component> components() throws IOException;

  /** Returns whether a directory of /proc is that of a node's container, or of its monitor. */
  abstract boolean runsPodOf(String node, Path process);

  boolean fillsDisks() {
    List<FaultKind> resources = ResourceFaultInjector.resources(faults);
    return resources.contains(FaultKind.EXHAUST_DISK)
        || resources.contains(FaultKind.EXHAUST_INODES);
  }

  /** Returns the flags that give the components of a host small heaps, if the run fills them. */
  List<String> jvmOptions(Path data, boolean hasEtcdProcess) {
    if (!ResourceFaultInjector.resources(faults).contains(FaultKind.EXHAUST_HEAP)) {
      return List.of();
    }
    return Stream.of("control-plane", "etcd", "node")
        .filter(role -> hasEtcdProcess || !role.equals("etcd"))
        .map(role ->
            "--jvm-options=%s=-Xmx%dm -D%s=%s"
                .formatted(
                    role, HeapFiller.HEAP_MEBIBYTES, HeapFailpoint.PROPERTY, data.resolve("run")))
        .toList();
  }

  /** Makes a component fill its own heap, until the result is closed. */
  Closeable fillHeap(Component component) throws IOException {
    Path directory = dataDirectory(component).resolve("run");
    Path file = HeapFailpoint.file(directory, innerPid(component.pid()).orElse(0));
    Files.createFile(file);
    return () -> Files.delete(file);
  }

  void mount(Path directory, int mebibytes) throws IOException {
    disks.put(directory, FaultyDisk.mount(directory, runDirectory, mebibytes));
  }

  FaultyDisk disk(Component component) {
    Path directory = diskDirectory(component);
    return Objects.requireNonNull(disks.get(directory), "the run has no disk at " + directory);
  }

  /** Runs a command of Kontiki and returns its output, which also stays in the file NAME.log. */
  List<String> run(String name, List<String> words) throws IOException, InterruptedException {
    Path log = runDirectory.resolve(name + ".log");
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
      throw new IOException("kontiki " + name + ": " + error);
    }
    return Files.readAllLines(log);
  }

  /** Returns a client with the admin certificate. The caller must close it. */
  ApiClient connect() throws IOException {
    return ApiClient.connect(KubeConfig.load(adminDirectory().resolve("admin.kubeconfig")));
  }

  TlsIdentity storeIdentity() throws IOException {
    Path pki = adminDirectory().resolve("pki/store-client");
    return TlsIdentity.load(pki.resolve("kv.crt"), pki.resolve("kv.key"), pki.resolve("ca.crt"));
  }

  static List<Component> readComponents(Path data) throws IOException {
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
    try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (runsPodOf(node, process)) {
          command.add(process.getFileName().toString());
        }
      }
    }
    // Ignore the exit code: kill fails if some of the processes have already exited.
    CommandRunner.tryRun("", command);
  }

  /** Reads a file that may be gone, such as one of a process in /proc. It is then empty. */
  static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException gone) {
      return "";
    }
  }

  /** Returns the PID that a process has in its own PID namespace, unless it has exited. */
  static OptionalLong innerPid(long pid) {
    return read(Path.of("/proc/" + pid + "/status"))
        .lines()
        .filter(line -> line.startsWith("NSpid:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf('\t') + 1)))
        .findFirst();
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
      try {
        remove();
      } finally {
        for (var disk : disks.values()) {
          disk.closeIfMounted();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while removing the cluster in " + runDirectory, e);
    }
  }

  void saveLogs(Path data, String prefix) throws IOException {
    Path logs = data.resolve("log");
    if (Files.isDirectory(logs)) {
      try (var files = Files.list(logs)) {
        for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
          Files.copy(log, runDirectory.resolve(prefix + log.getFileName()));
        }
      }
    }
  }
}
