package kontiki.node.setup.host.preflight;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.base.process.Distribution;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.SampleNftRules;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.IpvsScheduler;
import kontiki.node.proxy.rules.IpvsVirtualServers;
import kontiki.node.setup.host.network.ListeningSocket;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.network.SavedSysctls;
import kontiki.node.setup.host.packages.SeLinuxPolicy;
import kontiki.node.setup.host.processes.ClusterCgroups;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Checks whether a cluster can run on this host. Each problem is one line that says what is wrong
 * and how to fix it. Changes nothing, except for loading kernel modules.
 */
public final class PreflightChecks {

  static final long DISK_BYTES = 2L << 30;
  static final long MEMORY_BYTES_BASE = 900L << 20;
  static final long MEMORY_BYTES_PER_INSTANCE = 250L << 20;

  /** The longest Unix socket path below the data directory needs the rest of the 107-byte limit. */
  static final int PATH_LIMIT = 70;

  /** A node's name is also the value of its label kubernetes.io/hostname. */
  private static final int NODE_NAME_LIMIT = 63;

  private static final List<String> MODULES =
      List.of("overlay", "br_netfilter", "bridge", "veth", "nf_tables", "nft_masq", "nft_fib_ipv4");

  private static final String KERNEL_PROBE_SCRIPT =
      """
      ip link add kb0 type bridge && ip link add kv0 type veth peer name kv1 && nft -f - <<'NFT'
      table ip kontiki-trial {
        map m { type ipv4_addr . inet_proto . inet_service : verdict; }
        chain a { type nat hook prerouting priority dstnat; fib daddr type local meta l4proto . th dport vmap { tcp . 1 : accept }; numgen random mod 2 vmap { 0 : accept, 1 : accept }; }
        chain b { type nat hook postrouting priority srcnat; meta mark 1 masquerade fully-random; }
        chain c { type filter hook forward priority filter; ct state new reject; }
      }
      NFT
      """;

  private final ClusterSpec spec;
  private final List<String> problems = new ArrayList<>();

  private PreflightChecks(ClusterSpec spec) {
    this.spec = spec;
  }

  /** Checks the OS, user and data directory path. Run it before looking for required programs. */
  public static List<String> basicProblems(Path dataDirectory) throws IOException {
    List<String> problems = new ArrayList<>();
    if (!System.getProperty("os.name").equals("Linux")) {
      problems.add("this is " + System.getProperty("os.name") + ": a cluster needs Linux");
    } else if (!isRoot()) {
      problems.add("not root: creating network namespaces requires root; run with sudo");
    }
    if (!dataDirectory.toString().matches("[A-Za-z0-9._/-]+")) {
      problems.add(
          "--data-dir %s has unusual characters: use letters, digits, '.', '_', '-'"
              .formatted(dataDirectory));
    } else if (dataDirectory.toString().length() > PATH_LIMIT) {
      problems.add(
          "--data-dir %s is too long for unix sockets: use one of at most %s characters"
              .formatted(dataDirectory, PATH_LIMIT));
    }
    return problems;
  }

  public static boolean isRoot() throws IOException {
    return Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
  }

  /** Returns all kernel and resource problems for a cluster of this size and these IP families. */
  public static List<String> hostProblems(ClusterSpec spec) throws IOException {
    List<String> problems = kernelProblems(spec);
    problems.addAll(resourceProblems(spec));
    SeLinuxPolicy.problem().ifPresent(problems::add);
    return problems;
  }

  /** Returns the features that the kernel and nft lack. */
  public static List<String> kernelProblems(ClusterSpec spec) throws IOException {
    PreflightChecks preflight = new PreflightChecks(spec);
    preflight.checkKernel();
    if (preflight.problems.isEmpty() && spec.proxyMode() == ProxyMode.NFTABLES) {
      nftProblem("nft").ifPresent(preflight.problems::add);
    }
    if (spec.network().families().contains(IpFamily.IPV6)) {
      preflight.checkIpv6();
    }
    if (preflight.problems.isEmpty() && spec.proxyMode() == ProxyMode.IPVS) {
      ipvsProblem(spec).ifPresent(preflight.problems::add);
    }
    preflight.checkCgroups();
    return preflight.problems;
  }

  /** Returns an unusable file system, and shortages of disk space, memory and inotify instances. */
  public static List<String> resourceProblems(ClusterSpec spec) throws IOException {
    PreflightChecks preflight = new PreflightChecks(spec);
    preflight.checkDisk();
    if (spec.runsNodes() && isRoot()) {
      OverlayCheck.problem(spec.layout(), spec.localNodes().getFirst().name())
          .ifPresent(preflight.problems::add);
    }
    preflight.checkMemory(
        MEMORY_BYTES_BASE + MEMORY_BYTES_PER_INSTANCE * (spec.members() - 1L + spec.nodes()),
        "this cluster needs");
    preflight.checkInotify();
    return preflight.problems;
  }

  /**
   * Returns what prevents a running cluster from getting the last {@code added} nodes of a spec.
   */
  public static List<String> growthProblems(ClusterSpec spec, int added) throws IOException {
    PreflightChecks preflight = new PreflightChecks(spec);
    preflight.checkMemory(MEMORY_BYTES_PER_INSTANCE * added, "the new nodes need");
    preflight.checkInotify();
    for (LocalNode node : spec.localNodes().subList(spec.nodes() - added, spec.nodes())) {
      if (Files.exists(NodeBridgeNetwork.namespace(node.name()))) {
        preflight.problems.add(
            "network namespace %1$s already exists: if it is unused, run 'ip netns del %1$s'"
                .formatted(node.name()));
      }
    }
    return preflight.problems;
  }

  /** Returns problems that affect some pods but do not prevent the cluster from running. */
  public static List<String> warnings() throws IOException {
    return HostMounts.isRootPropagating(
            List.of(
                Files.readString(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)
                    .split("\n")))
        ? List.of()
        : List.of(
            "/ is not a shared mount, so pods that use mountPropagation, such as node-exporter,"
                + " cannot start: run 'mount --make-rshared /' now or later");
  }

  /** Returns conflicts with other programs, or with an earlier run, that prevent a first start. */
  public static List<String> conflicts(ClusterSpec spec) throws IOException {
    PreflightChecks preflight = new PreflightChecks(spec);
    preflight.checkPorts(spec.ports());
    if (spec.network().isHostNode()) {
      preflight.checkHostNode();
    } else {
      preflight.checkLeftovers();
      preflight.checkNameLength();
    }
    return preflight.problems;
  }

  /** Returns a problem for each required port that is in use. */
  public static List<String> portConflicts(ClusterSpec spec) throws IOException {
    return portConflicts(spec, spec.ports());
  }

  /** Returns a problem for each of these ports that is in use. */
  public static List<String> portConflicts(ClusterSpec spec, List<Integer> ports)
      throws IOException {
    PreflightChecks preflight = new PreflightChecks(spec);
    preflight.checkPorts(ports);
    return preflight.problems;
  }

  private void checkKernel() throws IOException {
    // Ignore modprobe failures: a module may be built in. The probe below shows what works.
    String load = "command -v modprobe && modprobe -qa " + String.join(" ", MODULES) + "; true";
    CommandRunner.tryRun("", List.of("sh", "-c", load));
    if (!Files.readString(Path.of("/proc/filesystems")).contains("overlay")) {
      problems.add(
          "the kernel has no overlay file system: " + Distribution.local().moduleAdvice("overlay"));
    }
    if (!Files.exists(Path.of("/proc/sys/net/bridge/bridge-nf-call-iptables"))) {
      problems.add(
          "the kernel does not filter bridged packets: "
              + Distribution.local().moduleAdvice("br_netfilter"));
    }
    CommandRunner.Result result =
        CommandRunner.tryRun(
            "", List.of("unshare", "--net", "--", "sh", "-c", KERNEL_PROBE_SCRIPT));
    if (!result.isSuccess()) {
      problems.add(
          "the kernel rejects a bridge, veth or nftables rules ("
              + result.lastLine()
              + "): "
              + Distribution.local()
                  .moduleAdvice(
                      "bridge veth nf_tables nft_masq nft_numgen nft_fib_ipv4 nft_reject_ipv4"));
    }
  }

  /** Loads sample proxy rules in a scratch network namespace, and returns any problem. */
  static Optional<String> nftProblem(String nft) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun(
            SampleNftRules.nftScript(), List.of("unshare", "--net", "--", nft, "-f", "-"));
    return result.isSuccess()
        ? Optional.empty()
        : Optional.of(
            "nft or the kernel rejects the rules for Services ("
                + result.errors().lines().findFirst().orElse(result.lastLine())
                + "): install nftables 1.0.2 or newer, or use --proxy-mode iptables");
  }

  /** Tries the proxy's IPVS scheduler in a scratch network namespace, and returns any problem. */
  private static Optional<String> ipvsProblem(ClusterSpec spec) throws IOException {
    String prefix = "ipvs-scheduler=";
    String name =
        spec.arguments().of("proxy").stream()
            .filter(flag -> flag.startsWith(prefix))
            .map(flag -> flag.substring(prefix.length()))
            .findFirst()
            .orElse("");
    var scratch = new NetworkNamespaceCommandRunner(List.of("unshare", "--net", "--"));
    Optional<String> missing = IpvsVirtualServers.missingRequirement();
    return missing.isPresent()
        ? missing
        : IpvsScheduler.of(name).missingRequirement(scratch, spec.network().families());
  }

  private void checkIpv6() throws IOException {
    for (String links : List.of("all", "default")) {
      Path setting = Path.of("/proc/sys/net/ipv6/conf", links, "disable_ipv6");
      // Read as lines: the kernel returns a sysctl in the first read only.
      if (!Files.exists(setting) || !Files.readAllLines(setting).getFirst().strip().equals("0")) {
        problems.add(
            "the cluster uses IPv6, which is disabled on this host: enable it with 'sysctl"
                + " net.ipv6.conf."
                + links
                + ".disable_ipv6=0'");
      }
    }
  }

  private void checkDisk() throws IOException {
    Path existing = spec.dataDirectory();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    FileStore store = Files.getFileStore(existing);
    if (store.getUsableSpace() < DISK_BYTES) {
      problems.add(
          ("only %s MiB are free for %s: at least %s MiB are required; free some space, or"
                  + " choose another --data-dir")
              .formatted(store.getUsableSpace() >> 20, spec.dataDirectory(), DISK_BYTES >> 20));
    }
  }

  private void checkMemory(long needed, String subject) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/meminfo"))) {
      if (line.startsWith("MemAvailable:")) {
        long available = Long.parseLong(line.replaceAll("\\D", "")) << 10;
        if (available < needed) {
          problems.add(
              ("only %s MiB of memory are available and %s about %s MiB: stop other programs,"
                      + " or use fewer --nodes or --members")
                  .formatted(available >> 20, subject, needed >> 20));
        }
      }
    }
  }

  private void checkInotify() throws IOException {
    // A few instances for each containerd, plus some for the rest of the host.
    long needed = 16 + 4L * spec.nodes();
    long limit = Long.parseLong(SavedSysctls.read("fs/inotify/max_user_instances"));
    if (limit < needed) {
      problems.add(
          "fs.inotify.max_user_instances is "
              + limit
              + ": raise it with 'sysctl fs.inotify.max_user_instances=512'");
    }
  }

  private void checkCgroups() throws IOException {
    switch (ClusterCgroups.version()) {
      case V1 -> {}
      case V2 -> {
        List<String> missing = ClusterCgroups.missingV2Controllers();
        if (!missing.isEmpty()) {
          problems.add(
              missingControllersProblem(missing, Files.readString(Path.of("/proc/self/cgroup"))));
        }
      }
      case NONE ->
          problems.add(
              "no cgroups are mounted at /sys/fs/cgroup: mount cgroup v2 with 'mount -t cgroup2"
                  + " none /sys/fs/cgroup'");
    }
  }

  /** {@code ownCgroups} is the text of /proc/self/cgroup, which lists the v1 controllers. */
  static String missingControllersProblem(List<String> missing, String ownCgroups) {
    boolean isMemoryOff = missing.equals(List.of("memory")) && !ownCgroups.contains(":memory:");
    return "cgroup v2 lacks the controllers %s: %s"
        .formatted(
            String.join(", ", missing),
            isMemoryOff
                ? "add 'cgroup_enable=memory' to the kernel command line, and reboot"
                : "unmount the cgroup v1 hierarchies, or boot with"
                    + " 'systemd.unified_cgroup_hierarchy=1'");
  }

  private void checkPorts(List<Integer> ports) throws IOException {
    List<ListeningSocket> listeners = ListeningSocket.all();
    for (int port : ports) {
      for (ListeningSocket listener : listeners) {
        if (listener.port() == port && listener.conflictsWithLoopback()) {
          problems.add(
              "port %s is in use by %s: stop it, then try again"
                  .formatted(port, listener.describeOwner()));
          break;
        }
      }
    }
  }

  /**
   * Checks a host that is itself the node. Starting would break another pod network that uses the
   * same bridge.
   */
  private void checkHostNode() throws IOException {
    if (spec.runsNodes()
        && CommandRunner.tryRun("", List.of("ip", "link", "show", PodNetwork.BRIDGE)).isSuccess()) {
      problems.add(
          ("the interface %s already exists: stop the other pod network on this host, then"
                  + " run 'ip link del %s'")
              .formatted(PodNetwork.BRIDGE, PodNetwork.BRIDGE));
    }
    String node = spec.network().node();
    if (node.length() > NODE_NAME_LIMIT) {
      problems.add(
          "the node name %s has more than %d characters: choose a shorter one with --node-name"
              .formatted(node, NODE_NAME_LIMIT));
    }
  }

  private void checkLeftovers() throws IOException {
    for (String leftover : NodeBridgeNetwork.existingParts(spec)) {
      problems.add(
          "%s already exists: run '%s' to clean up after an earlier run"
              .formatted(leftover, spec.slot().command("down --keep-data")));
    }
    String network = spec.slot().nodePrefix(IpFamily.IPV4);
    if (CommandRunner.run("ip", "-4", "-o", "addr").contains(" " + network)
        && NodeBridgeNetwork.existingParts(spec).isEmpty()) {
      problems.add(
          "an interface has an address in %s, which the nodes need: remove it"
              .formatted(spec.slot().nodeCidr(IpFamily.IPV4)));
    }
  }

  /** A cluster's name is also part of the paths of its nodes. */
  private void checkNameLength() {
    int limit = PATH_LIMIT - spec.slot().name().length() - 1;
    if (spec.slot().isNamed() && spec.dataDirectory().toString().length() > limit) {
      problems.add(
          "--data-dir %s is too long for unix sockets with this --cluster-name: use at most %d characters"
              .formatted(spec.dataDirectory(), limit));
    }
  }
}
