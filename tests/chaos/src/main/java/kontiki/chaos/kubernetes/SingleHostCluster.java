package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.chaos.fault.FaultKind;

/**
 * A cluster of {@code kontiki up} with two nodes, in which each component has its own process. If
 * the host already runs a cluster, {@code up} fails and changes nothing.
 */
final class SingleHostCluster extends ChaosKubernetesCluster {
  /** The address of this host on the node network. */
  private static final String HOST_ADDRESS = "10.200.0.1";

  private static final int LOG_DISK_MEBIBYTES = 512;

  /** The last byte of the first node's address. */
  private static final int FIRST_NODE_HOST = 11;

  private final Path data;
  private final int members;

  SingleHostCluster(Path runDirectory, String launcher, int members, List<FaultKind> faults) {
    super(runDirectory, launcher, faults);
    this.data = this.runDirectory.resolve("cluster");
    this.members = members;
  }

  @Override
  void start() throws IOException, InterruptedException {
    if (fillsDisks() || faults.contains(FaultKind.FULL_DISK)) {
      for (String node : nodes()) {
        mount(data.resolve("nodes").resolve(node), DISK_MEBIBYTES);
      }
    }
    if (fillsDisks()) {
      for (int member = 1; member <= members; member++) {
        mount(data.resolve("store/m" + member), DISK_MEBIBYTES);
      }
      mount(data.resolve("log"), LOG_DISK_MEBIBYTES);
    }
    var options = new ArrayList<>(jvmOptions(data, true));
    options.addAll(
        List.of("--isolated", "--members=" + members, "--nodes=2", "--processes=separate"));
    runKontiki("up", options);
  }

  private void runKontiki(String command, List<String> options)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of(launcher, command, "--data-dir", data.toString()));
    words.addAll(options);
    var _ = run(command, words);
  }

  @Override
  Path dataDirectory(Component component) {
    return data;
  }

  @Override
  Path adminDirectory() {
    return data;
  }

  /** A component without data uses the disk of the logs. */
  @Override
  Path diskDirectory(Component component) {
    return component.type().equals("store")
        ? data.resolve(component.name().replace('-', '/'))
        : component.node().map(data.resolve("nodes")::resolve).orElse(data.resolve("log"));
  }

  @Override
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

  @Override
  FakeUpstreamDns startUpstreamDns() throws IOException {
    var server = FakeUpstreamDns.start(new InetSocketAddress(HOST_ADDRESS, 53));
    Files.writeString(data.resolve("resolv.conf"), "nameserver " + HOST_ADDRESS + "\n");
    return server;
  }

  @Override
  List<URI> storeMembers() {
    return IntStream.range(0, members)
        .mapToObj(member -> URI.create("https://127.0.0.1:" + (STORE_PORT + 2 * member)))
        .toList();
  }

  @Override
  List<String> nodes() {
    return List.of("kn1", "kn2");
  }

  @Override
  List<Component> components() throws IOException {
    return readComponents(data);
  }

  /**
   * Containers are in the node's cgroups, and their monitor processes have the node's directory in
   * their command line.
   */
  @Override
  boolean runsPodOf(String node, Path process) {
    return read(process.resolve("cgroup")).contains("/kontiki/" + node + "/")
        || read(process.resolve("cmdline")).contains(data.resolve("nodes").resolve(node) + "/");
  }

  @Override
  void remove() throws IOException, InterruptedException {
    if (Files.exists(data)) {
      saveLogs(data, "");
      runKontiki("down", List.of("--yes", "--grace-period", "0"));
    }
  }
}
