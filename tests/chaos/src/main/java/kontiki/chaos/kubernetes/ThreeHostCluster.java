package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.chaos.fault.FaultKind;

/**
 * Three control plane hosts, set up with {@code kontiki init} and {@code kontiki join}. Each is
 * also a node, and has one disk for all of its data and logs. A component is named after its host,
 * such as {@code h2/scheduler}. Several components share a process.
 */
final class ThreeHostCluster extends ChaosKubernetesCluster {
  private static final List<String> HOSTS = List.of("h1", "h2", "h3");

  /** The data directory, as a host sees it. */
  private static final Path HOST_DATA = Path.of("/var/lib/kontiki");

  private final NamespaceHosts hosts;

  ThreeHostCluster(Path runDirectory, String launcher, List<FaultKind> faults) {
    super(runDirectory, launcher, faults);
    hosts = new NamespaceHosts(this.runDirectory);
  }

  @Override
  void start() throws IOException, InterruptedException {
    for (String host : HOSTS) {
      mount(runDirectory.resolve(host), DISK_MEBIBYTES);
    }
    hosts.start(HOSTS);
    String first = HOSTS.getFirst();
    var _ = setUp(first, List.of("init", "--yes"));
    String key = kontiki(first, List.of("init", "phase", "upload-certs")).getLast();
    String printed =
        kontiki(first, List.of("token", "create", "--print-join-command", "--certificate-key", key))
            .getLast();
    List<String> join = List.of(printed.substring(printed.indexOf(" join ") + 1).split(" "));
    for (String host : HOSTS.subList(1, HOSTS.size())) {
      var _ = setUp(host, join);
    }
  }

  private List<String> setUp(String host, List<String> command)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(command);
    // The member of the first host runs in the process of its control plane.
    words.addAll(jvmOptions(HOST_DATA, !host.equals(HOSTS.getFirst())));
    return kontiki(host, words);
  }

  private List<String> kontiki(String host, List<String> arguments)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(hosts.commandPrefix(host));
    words.addAll(List.of("env", "-u", "SUDO_USER", "-u", "KUBECONFIG", "HOME=/var/lib", launcher));
    words.addAll(arguments);
    return run(arguments.getFirst() + "-" + host, words);
  }

  private Path data(String host) {
    return runDirectory.resolve(host).resolve(HOST_DATA.getFileName());
  }

  @Override
  Path dataDirectory(Component component) {
    return data(component.node().orElseThrow());
  }

  @Override
  Path adminDirectory() {
    return data(HOSTS.getFirst());
  }

  @Override
  Path diskDirectory(Component component) {
    return runDirectory.resolve(component.node().orElseThrow());
  }

  @Override
  Optional<InetSocketAddress> address(Component component) {
    String host = hosts.address(component.node().orElseThrow());
    return switch (component.type()) {
      case "apiserver" -> Optional.of(new InetSocketAddress(host, API_PORT));
      case "store" -> Optional.of(new InetSocketAddress(host, STORE_PORT));
      case "kubelet" -> Optional.of(new InetSocketAddress(host, KUBELET_PORT));
      default -> Optional.empty();
    };
  }

  @Override
  FakeUpstreamDns startUpstreamDns() throws IOException {
    return FakeUpstreamDns.start(new InetSocketAddress(NamespaceHosts.OUTSIDE_ADDRESS, 53));
  }

  @Override
  List<URI> storeMembers() {
    return HOSTS.stream()
        .map(host -> URI.create("https://" + hosts.address(host) + ":" + STORE_PORT))
        .toList();
  }

  @Override
  List<String> nodes() {
    return HOSTS;
  }

  @Override
  List<Component> components() throws IOException {
    List<Component> all = new ArrayList<>();
    for (String host : HOSTS) {
      var outerPids = hosts.outerPids(host);
      for (Component inner : readComponents(data(host))) {
        long pid = outerPids.getOrDefault(inner.pid(), 0L);
        all.add(new Component(host + "/" + inner.type(), inner.phase(), pid));
      }
    }
    return all;
  }

  @Override
  boolean runsPodOf(String node, Path process) {
    return hosts.contains(node, process)
        && (read(process.resolve("cgroup")).contains("kubepods")
            || read(process.resolve("comm")).startsWith("containerd-shim"));
  }

  /** Nothing of a host outlives its namespaces and its disk, so no host needs a reset. */
  @Override
  void remove() throws IOException, InterruptedException {
    hosts.stop();
    for (String host : HOSTS) {
      saveLogs(data(host), host + "-");
    }
  }
}
