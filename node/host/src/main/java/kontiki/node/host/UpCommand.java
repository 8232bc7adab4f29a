package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import kontiki.node.host.bringup.ApiServerLateException;
import kontiki.node.host.bringup.Bringup;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.cluster.UserKubeconfig;
import kontiki.node.host.cluster.WaysIn;
import kontiki.node.host.machine.Cgroups;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.service.ServiceControl;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.supervise.SupervisorProcess;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kontiki up}: starts a cluster on this host. */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description = {
      "Start a cluster on this host: etcd, a control plane, and nodes in network namespaces.",
      "Requires root. Restarts a stopped cluster; on a running one, only applies the given"
          + " settings."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + Called.IN_HELP + " up                        one node, one etcd member",
      "  sudo " + Called.IN_HELP + " up --nodes 3 --members 3  three of each",
      "  sudo " + Called.IN_HELP + " up --processes separate   one process per component",
      "  sudo " + Called.IN_HELP + " up --gateway              serve Ingresses at 10.200.0.11",
      "  sudo " + Called.IN_HELP + " up --isolated             no outbound network access",
      "  sudo " + Called.IN_HELP + " up --kubelet-arg system-reserved=memory=1Gi",
      "  sudo "
          + Called.IN_HELP
          + " up --yes                  install missing packages without asking",
      "",
      "'"
          + Called.IN_HELP
          + " status' shows the components; 'sudo "
          + Called.IN_HELP
          + " down' removes the cluster."
    })
public final class UpCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes (default: 1).")
  private @Nullable Integer nodes;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "The number of etcd members: 1 or 3 (default: 1).")
  private @Nullable Integer members;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--processes",
      paramLabel = "HOW",
      description = {
        "shared: one process for the control plane and one per node (default).",
        "separate: one process per component."
      })
  private @Nullable String processes;

  @Option(
      names = "--gateway",
      description = "Serve Ingresses at the first node's address, 10.200.0.11.")
  private boolean gateway;

  @Mixin private PodNetworkFlag podNetwork = new PodNetworkFlag();
  @Mixin private ProxyModeFlag proxyMode = new ProxyModeFlag();
  @Mixin private IpFamilyFlag ipFamily = new IpFamilyFlag();
  @Mixin private ComponentFlags components = new ComponentFlags();
  @Mixin private RegistryFlags registries = new RegistryFlags();

  @Option(
      names = "--isolated",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = {
        "Give nodes and pods no route out of this host. An existing cluster keeps its mode;",
        "--isolated=false gives it outbound access."
      })
  private @Nullable Boolean isolated;

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    Timeline timeline = new Timeline(out());
    Start start = new Start(spec, timeline, yes);
    Path folder = Clusters.folder(dataDirectory);
    if (start.report(Preflight.basics(folder))) {
      return Main.FAILED;
    }
    if (ServiceControl.isInside() && ServiceControl.isHandedOver()) {
      ClusterSpec prepared =
          Clusters.in(folder)
              .orElseThrow(() -> new IOException("there is no cluster in " + folder));
      boolean unused = registries.save(prepared);
      SupervisorProcess.replace(prepared);
      return 0;
    }
    try (MachineLock lock = MachineLock.take()) {
      assert lock != null;
      return start(folder, start, timeline);
    }
  }

  private void checkOptions() throws IOException {
    Optional<PodNetworkMode> unusedMode = podNetwork.mode();
    proxyMode.check();
    registries.check();
    Site unusedSite = ipFamily.site();
    if (nodes != null && (nodes < 1 || nodes > Addresses.NODES_LIMIT)) {
      throw wrong("--nodes " + nodes + ": use 1 to " + Addresses.NODES_LIMIT);
    }
    if (members != null && members != 1 && members != 3) {
      throw wrong("--members " + members + ": use 1 or 3");
    }
    if (processes != null && !processes.equals("shared") && !processes.equals("separate")) {
      throw wrong("--processes " + processes + ": use shared or separate");
    }
  }

  private ParameterException wrong(String what) {
    return new ParameterException(spec.commandLine(), what);
  }

  private int start(Path folder, Start start, Timeline timeline)
      throws IOException, InterruptedException {
    Clusters.checkFolder(folder);
    Clusters.checkOnlyHere(folder);
    Optional<ClusterSpec> known = Clusters.in(folder);
    if (known.isPresent()) {
      checkSame(known.get());
      ipFamily.check(known.get());
    }
    ClusterSpec cluster =
        components.choose(
            withMode(
                proxyMode.choose(
                    known.isPresent() ? withChoices(known.get()) : newCluster(folder))));
    if (known.isPresent() && start.isUnneeded(cluster, registries.save(cluster))) {
      if (ServiceControl.isInside()) {
        SupervisorProcess.replace(cluster);
      }
      changePodNetwork(cluster);
      return 0;
    }
    if (!cluster.site().isMachine()) {
      new UserKubeconfig(UserKubeconfig.locate()).check();
    }
    if (!start.isPossible(cluster, known.isPresent())) {
      return Main.FAILED;
    }
    if (known.isEmpty()) {
      registries.save(cluster);
    }
    timeline.step(
        (known.isPresent() ? "found" : "starting")
            + " a cluster in "
            + folder
            + ": "
            + cluster.members()
            + (cluster.members() == 1 ? " etcd member, " : " etcd members, ")
            + cluster.nodes()
            + (cluster.nodes() == 1 ? " node" : " nodes")
            + " (cgroup "
            + Cgroups.version().name().toLowerCase(Locale.ROOT)
            + ")");
    try {
      new Bringup(cluster, timeline).run(failure -> tolerateInService(failure, start));
    } catch (ApiServerLateException late) {
      start.warn(String.valueOf(late.getMessage()));
      return 0;
    }
    if (ServiceControl.isInside()) {
      return 0;
    }
    changePodNetwork(cluster);
    if (cluster.site().isMachine()) {
      out().println("This host has rejoined its cluster as node " + cluster.site().node() + ".");
      return 0;
    }
    farewell(cluster, timeline);
    return 0;
  }

  /**
   * Under systemd, only warns: if this command failed, systemd would stop the supervisor, which is
   * still retrying.
   */
  private static void tolerateInService(IOException failure, Start start) throws IOException {
    if (!ServiceControl.isInside()) {
      throw failure;
    }
    start.warn("not ready yet: " + failure.getMessage());
  }

  /** Applies {@code --pod-network}. All nodes pick up the change within seconds. */
  private void changePodNetwork(ClusterSpec cluster) throws IOException {
    Optional<PodNetworkMode> mode = podNetwork.mode();
    if (mode.isEmpty()) {
      return;
    }
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    try (ApiClient api = ApiClient.connect(new Kubeconfigs(pki, cluster.site()).followed())) {
      PodNetworkModeWatcher.write(api, mode.get());
      out().println("Pod network mode: " + mode.get().flagValue());
    }
  }

  private ClusterSpec newCluster(Path folder) throws IOException {
    ClusterSpec made =
        new ClusterSpec(
            UUID.randomUUID().toString(),
            ClusterSpec.thisMachine(),
            folder,
            members == null ? 1 : members,
            nodes == null ? 1 : nodes,
            processes == null ? Processes.SHARED : Processes.of(processes),
            Optional.empty(),
            ipFamily.site(),
            WaysIn.development(ipFamily.site().families()),
            Optional.empty());
    return (gateway ? made.withGateway() : made).withOutbound(true);
  }

  private ClusterSpec withMode(ClusterSpec cluster) {
    if (isolated == null) {
      return cluster;
    }
    if (cluster.site().isMachine()) {
      throw wrong(
          "--isolated does not apply to a node set up by 'init' or 'join', which uses the host's"
              + " network");
    }
    return cluster.withOutbound(!isolated);
  }

  /**
   * Applies {@code --processes} and {@code --gateway}, which can change only while the cluster is
   * stopped.
   */
  private ClusterSpec withChoices(ClusterSpec known) {
    if (Start.runs(known)) {
      return known;
    }
    ClusterSpec chosen = withProcesses(known);
    return gateway ? chosen.withGateway() : chosen;
  }

  private ClusterSpec withProcesses(ClusterSpec known) {
    if (processes != null) {
      return known.withProcesses(Processes.of(processes));
    }
    return known.processes() == Processes.UNCHOSEN ? known.withProcesses(Processes.SHARED) : known;
  }

  private void checkSame(ClusterSpec known) throws IOException {
    if (podNetwork.mode().isPresent() && !known.hasControlPlane()) {
      throw new IOException(
          "--pod-network applies to the whole cluster: set it on a control plane");
    }
    if (members != null && members != known.members() || nodes != null && nodes != known.nodes()) {
      throw new IOException(
          "the cluster in "
              + known.dataDirectory()
              + " has --members "
              + known.members()
              + " --nodes "
              + known.nodes()
              + ": remove it with '"
              + Called.NAME
              + " "
              + known.ending()
              + "' before you start another one");
    }
    Processes now =
        known.processes() == Processes.UNCHOSEN ? Processes.SEPARATE : known.processes();
    if (processes != null && now != Processes.of(processes) && Start.runs(known)) {
      throw new IOException(
          "the cluster in "
              + known.dataDirectory()
              + " is running with --processes "
              + now.word().orElse("")
              + ": stop it with '"
              + Called.NAME
              + " down --keep-data' first");
    }
    if (gateway && !known.waysIn().gateway() && Start.runs(known)) {
      throw new IOException(
          "the cluster in "
              + known.dataDirectory()
              + " is running without a gateway: stop it with '"
              + Called.NAME
              + " down --keep-data' first");
    }
  }

  private void farewell(ClusterSpec cluster, Timeline timeline) {
    String ready = cluster.nodes() == 1 ? "node ready" : cluster.nodes() + " nodes ready";
    out()
        .println(
            String.format(Locale.ROOT, "%n%s after %.1f s. Now try:", ready, timeline.seconds()));
    out()
        .println(
            """
              ./kontiki ctl create deployment web --image %s
              ./kontiki ctl expose deployment web --type NodePort --port 80 --target-port %d
              ./kontiki ctl get pods,services -o wide
              curl http://%s:NODEPORT/

            kubectl works too. './kontiki doctor' diagnoses host and network problems.
            './kontiki status' shows the components; './kontiki down' removes the cluster.\
            """
                .formatted(
                    cluster.outbound() ? "nginx" : "kontiki/kubia",
                    cluster.outbound() ? 80 : 8080,
                    IpAddresses.inUrl(cluster.places().getFirst().address()))
                .replace("./kontiki", Called.NAME));
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
