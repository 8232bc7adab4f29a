package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.chaos.cluster.ForgetfulDisk;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of this run alone, as {@code kontiki up} starts it and {@code kontiki down} ends it,
 * with a data directory and a kubeconfig of its own. A machine has room for one: where another
 * runs, {@code up} refuses, and nothing is touched. Its supervisor starts again what dies.
 */
final class DevelopmentCluster implements AutoCloseable {
  /** Of the nodes, for pods. */
  static final String NAME_SERVER = "10.96.0.10";

  /** This machine's, on the network of the nodes. */
  private static final String MACHINE = "10.200.0.1";

  /** Of a node's disk: several times what it must have left. */
  private static final int DISK_MEBIBYTES = 4096;

  private static final int FIRST_STORE_PORT = 2379;
  private static final int LOOK_MILLIS = 200;
  private static final String RUNNING = "running";

  /** One process that the supervisor keeps running; pid 0 while it does not. */
  record Component(String name, String phase, long pid) {
    /** Without the member or node: {@code store}, {@code apiserver}, {@code kubelet} ... */
    String role() {
      return name.startsWith("store-") ? "store" : name.substring(name.indexOf('/') + 1);
    }

    boolean isRunning() {
      return phase.equals(RUNNING) && ProcessHandle.of(pid).isPresent();
    }
  }

  private final Path folder;
  private final Path data;
  private final String launcher;
  private final int members;
  private final int nodes;
  private final boolean haveDisks;
  private final List<ForgetfulDisk> disks = new ArrayList<>();
  private volatile @Nullable Process under;
  private boolean closed;

  /**
   * @param folder of the run; the cluster lives in a folder below it
   * @param launcher the executable {@code kontiki}
   * @param haveDisks each node has a file system of its own, in a file of the folder
   */
  DevelopmentCluster(Path folder, String launcher, int members, int nodes, boolean haveDisks) {
    this.folder = folder.toAbsolutePath();
    this.data = this.folder.resolve("cluster");
    this.launcher = launcher;
    this.members = members;
    this.nodes = nodes;
    this.haveDisks = haveDisks;
  }

  /**
   * Returns when every node is ready.
   *
   * @throws IOException with what {@code up} said where it refuses or fails
   */
  void start() throws IOException, InterruptedException {
    for (String node : haveDisks ? nodes() : List.<String>of()) {
      disks.add(ForgetfulDisk.mount(data.resolve("nodes").resolve(node), folder, DISK_MEBIBYTES));
    }
    kontiki(
        "up",
        "--isolated",
        "--members",
        Integer.toString(members),
        "--nodes",
        Integer.toString(nodes),
        // Each role must be able to die alone.
        "--processes",
        "separate");
  }

  private void kontiki(String command, String... options) throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of(launcher, command, "--data-dir", data.toString()));
    words.addAll(List.of(options));
    Path log = folder.resolve(command + ".log");
    var builder =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(log.toFile());
    // The context of whoever runs this stays as it is.
    builder.environment().put("KUBECONFIG", folder.resolve("kubeconfig").toString());
    builder.environment().remove("KONTIKI_JVM_OPTIONS");
    var process = builder.start();
    under = process;
    if (process.waitFor() != 0) {
      var lines = Files.readAllLines(log);
      String error =
          lines.stream()
              .filter(line -> line.startsWith("error: "))
              .findFirst()
              .map(line -> line.substring("error: ".length()))
              .orElse(lines.isEmpty() ? "it said nothing" : lines.getLast());
      throw new IOException("kontiki " + command + ": " + error);
    }
  }

  /** A client with an administrator's certificate; the caller closes it. */
  ApiClient connect() throws IOException {
    return ApiClient.connect(KubeConfig.load(data.resolve("admin.kubeconfig")));
  }

  /** A name server on this machine that the nodes ask for outside names. */
  OutsideNames serveNames() throws IOException {
    var server = OutsideNames.start(new InetSocketAddress(MACHINE, 53));
    Files.writeString(data.resolve("resolv.conf"), "nameserver " + MACHINE + "\n");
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

  /** What the supervisor last said of its components, in its order. */
  List<Component> components() throws IOException {
    return Json.parseObject(Files.readAllBytes(data.resolve("run/state.json")))
        .objects("components")
        .stream()
        .map(each ->
            new Component(
                each.string("name", ""), each.string("phase", ""), each.integer("pid", 0)))
        .toList();
  }

  /** Ends at once what runs on a node: its components, their children, and its pods' containers. */
  void killAllOn(String node) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("kill", "-KILL"));
    for (var component : components()) {
      if (component.name.startsWith(node + "/") && component.pid > 0) {
        command.add(Long.toString(component.pid));
      }
    }
    // Containers are in control groups of the node, and those who watch them name its folder.
    String group = "/kontiki/" + node + "/";
    String place = data.resolve("nodes").resolve(node) + "/";
    try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (says(process.resolve("cgroup"), group) || says(process.resolve("cmdline"), place)) {
          command.add(process.getFileName().toString());
        }
      }
    }
    // Some may have ended meanwhile, which makes it fail.
    new ProcessBuilder(command).redirectErrorStream(true).start().waitFor();
  }

  private static boolean says(Path file, String words) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).contains(words);
    } catch (IOException ended) {
      return false;
    }
  }

  /** Whether the component runs in another process than this one, and is well, in time. */
  boolean awaitSuccessor(Component old, Duration timeout) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      Optional<Component> now =
          components().stream().filter(each -> each.name.equals(old.name)).findFirst();
      if (now.isPresent() && now.get().pid != old.pid && now.get().isRunning()) {
        return true;
      }
      if (System.nanoTime() >= deadline) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  /**
   * Waits until every component runs and is well.
   *
   * @throws IOException naming those that are not
   */
  void awaitHealthy(Duration timeout) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      var unwell = components().stream().filter(each -> !each.isRunning()).toList();
      if (unwell.isEmpty()) {
        return;
      }
      if (System.nanoTime() >= deadline) {
        throw new IOException("not well " + timeout.toSeconds() + " s after the faults: " + unwell);
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  /**
   * Keeps the components' logs in the run's folder, and ends the cluster; nothing of it stays.
   *
   * @throws IOException with what {@code down} said where it could not end everything
   */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      // This may come while the cluster is still being started.
      var starting = under;
      if (starting != null) {
        starting.destroy();
        starting.waitFor();
      }
      if (!Files.exists(data)) {
        return;
      }
      keepLogs();
      try {
        kontiki("down", "--grace-period", "0");
      } finally {
        for (var disk : disks) {
          disk.forget();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(
          "interrupted: end the cluster with 'kontiki down --data-dir " + data + "'", e);
    }
  }

  private void keepLogs() throws IOException {
    Path logs = data.resolve("log");
    if (Files.isDirectory(logs)) {
      try (var files = Files.list(logs)) {
        for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
          Files.copy(log, folder.resolve(log.getFileName()));
        }
      }
    }
  }
}
