package kontiki.node.host.teardown;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSlot;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.HostClusters;
import kontiki.node.host.cluster.KubeletConfigDirectory;
import kontiki.node.host.cluster.LocalNode;
import kontiki.node.host.firewall.HostFirewallAllowRules;
import kontiki.node.host.machine.ClusterCgroups;
import kontiki.node.host.machine.ClusterProcessFinder;
import kontiki.node.host.machine.ConditionPoller;
import kontiki.node.host.machine.ContainerdSetup;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.node.host.machine.HostMounts;
import kontiki.node.host.machine.NodeBridgeNetwork;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.machine.StandardPaths;
import kontiki.node.host.outbound.NodeOutboundNatConfigurer;
import kontiki.node.host.service.SystemdServiceControl;
import kontiki.node.host.supervise.ProcessTopology;
import kontiki.node.kubelet.logs.ContainerLogStore;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * Stops a cluster in any state, even partly created or crashed, and removes what it added to the
 * host. The order matters: first the components that would restart things, then pods through their
 * runtimes, the control plane and the runtimes, then remaining processes by force, and finally
 * mounts, cgroups, network and files. Only processes that have the cluster's ID or are in its
 * cgroups are killed.
 */
public final class ClusterTeardown {

  private static final Duration GRACE_PERIOD = Duration.ofSeconds(4);
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final ClusterProcessFinder processes;
  private final Consumer<String> progress;
  private final List<String> podFailures = new ArrayList<>();

  /** {@code progress} receives a message after each step. */
  public ClusterTeardown(ClusterSpec spec, Consumer<String> progress) {
    this.spec = spec;
    this.layout = spec.layout();
    this.processes = new ClusterProcessFinder(spec.id());
    this.progress = progress;
  }

  /** Stops all processes and removes everything except the files in the data directory. */
  public void run() throws IOException, InterruptedException {
    run(Long.MAX_VALUE);
  }

  /** Like {@link #run()}, but caps the grace period of every pod. */
  public void run(long graceLimitSeconds) throws IOException, InterruptedException {
    stop("supervisor", GRACE_PERIOD, ProcessTopology.SUPERVISOR::equals);
    stop(
        "kubelets and proxies",
        kubeletGracePeriod(),
        name -> name.contains("/") && !name.endsWith("/containerd"));
    TreeSet<String> sandboxes = stopPods(graceLimitSeconds);
    stopControlPlane();
    stop("container runtimes", GRACE_PERIOD, name -> name.endsWith("/containerd"));
    killRemaining();
    HostMounts.detachBelow(layout.root(), ClusterTeardown::isPodMount);
    new StandardPaths(spec).removeSocketLink();
    ClusterSpec withRemovedNodes = NodeTeardown.withRemovedNodes(spec);
    for (LocalNode place : withRemovedNodes.localNodes()) {
      sandboxes.addAll(RuntimeLeftoverCleanup.sandboxes(layout, place.name()));
    }
    RuntimeLeftoverCleanup.remove(withRemovedNodes, sandboxes);
    ClusterCgroups.remove(spec.slot());
    NodeBridgeNetwork.remove(withRemovedNodes);
    restoreHost(spec.slot(), progress);
    progress.accept("network, mounts and cgroups released");
  }

  /** Returns a message for each node whose pods {@link #run} had to kill without a grace period. */
  public List<String> podFailures() {
    return List.copyOf(podFailures);
  }

  /** Removes a cluster's firewall and NAT rules, and restores the host's kernel settings. */
  public static void restoreHost(ClusterSlot slot, Consumer<String> progress) throws IOException {
    HostFirewallAllowRules.remove(slot);
    List<String> bridges = NodeOutboundNatConfigurer.closeHost(slot);
    if (!bridges.isEmpty()) {
      progress.accept(
          "warning: IP forwarding stays on for %s, so this host can route between its networks; 'iptables -P FORWARD DROP' prevents that"
              .formatted(String.join(", ", bridges)));
    }
  }

  /** Mounts in the data directory other than pods' are the user's disks, which a restart needs. */
  static boolean isPodMount(Path relative) {
    return relative
        .toString()
        .matches("(?s)nodes/[^/]+/(kubelet(/(?!disks$).+)?|containerd/(?!root$).+)|run/.+");
  }

  /** Stops the components and containerd, and leaves containers and their network running. */
  public void stopComponents() {
    stop("supervisor", GRACE_PERIOD, ProcessTopology.SUPERVISOR::equals);
    stop("kubelets, proxies and containerd", GRACE_PERIOD, name -> name.contains("/"));
    stopControlPlane();
  }

  /**
   * Returns how long to wait for kubelets. During a host shutdown a kubelet first stops its pods,
   * within its configured shutdown grace period.
   */
  private Duration kubeletGracePeriod() {
    Duration longest = Duration.ZERO;
    for (LocalNode place : spec.localNodes()) {
      try {
        Duration shutdownTime =
            new KubeletConfigDirectory(spec, place.name()).shutdownGracePeriod();
        longest = shutdownTime.compareTo(longest) > 0 ? shutdownTime : longest;
      } catch (IOException e) {
        progress.accept("not waiting for the pods on " + place.name() + ": " + e.getMessage());
      }
    }
    return GRACE_PERIOD.plus(longest);
  }

  private void stopControlPlane() {
    stop("control plane and datastore", GRACE_PERIOD, name -> !name.contains("/"));
  }

  /** Sends SIGTERM to the matching components, then SIGKILL after the grace period. */
  private void stop(String description, Duration grace, Predicate<String> nameFilter) {
    List<ProcessIdentity> found =
        processes.all().stream()
            .filter(
                process -> ClusterProcessFinder.component(process).filter(nameFilter).isPresent())
            .toList();
    if (found.isEmpty()) {
      return;
    }
    found.forEach(ProcessIdentity::terminate);
    if (!ConditionPoller.until(grace, () -> found.stream().noneMatch(ProcessIdentity::isAlive))) {
      found.forEach(ProcessIdentity::kill);
      ConditionPoller.until(KILL_TIMEOUT, () -> found.stream().noneMatch(ProcessIdentity::isAlive));
    }
    progress.accept(description + " stopped");
  }

  /** Stops the pods of all nodes in parallel, and returns the IDs of their sandboxes. */
  TreeSet<String> stopPods(long graceLimitSeconds) throws IOException, InterruptedException {
    TreeSet<String> sandboxes = new TreeSet<>();
    Map<String, Future<Set<String>>> stops = new TreeMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (LocalNode place : spec.localNodes()) {
        String node = place.name();
        if (processes.component(ContainerdSetup.componentName(node)).isPresent()) {
          Consumer<String> steps = step -> progress.accept(node + ": " + step);
          stops.put(
              node,
              threads.submit(
                  new TeardownPodStopper(layout.runtimeSocket(node), graceLimitSeconds, steps)));
        } else if (graceLimitSeconds > 0 && hasShims(node)) {
          progress.accept(
              "warning: containerd is not running on %s, so its pods are killed without a grace period"
                  .formatted(node));
        }
      }
    }
    for (Map.Entry<String, Future<Set<String>>> stop : stops.entrySet()) {
      try {
        sandboxes.addAll(stop.getValue().get());
      } catch (ExecutionException failed) {
        if (graceLimitSeconds > 0
            && !RuntimeLeftoverCleanup.sandboxes(layout, stop.getKey()).isEmpty()) {
          podFailures.add(
              "the pods on %s could not be stopped gracefully, and were killed: %s"
                  .formatted(stop.getKey(), failed.getCause()));
        }
      }
    }
    if (!sandboxes.isEmpty()) {
      progress.accept("pods stopped");
    }
    return sandboxes;
  }

  /** Shims outlive containerd, and inherit its environment. */
  private boolean hasShims(String node) {
    return processes.all().stream()
        .flatMap(process -> process.variable(ClusterSpec.COMPONENT_VARIABLE).stream())
        .anyMatch(ContainerdSetup.componentName(node)::equals);
  }

  private void killRemaining() throws IOException {
    for (ProcessIdentity process : remainingProcesses()) {
      process.kill();
    }
    if (!ConditionPoller.until(KILL_TIMEOUT, () -> remainingProcesses().isEmpty())) {
      throw new IOException(
          "process "
              + remainingProcesses().getFirst().pid()
              + " did not exit: run this command again");
    }
  }

  private List<ProcessIdentity> remainingProcesses() {
    try {
      List<ProcessIdentity> remaining = new ArrayList<>(processes.all());
      remaining.addAll(ClusterCgroups.processes(spec.slot()));
      remaining.removeIf(process -> process.pid() == ProcessHandle.current().pid());
      return remaining;
    } catch (IOException gone) {
      return List.of();
    }
  }

  /** Removes the data directory, or with {@code keepData} only its temporary files. */
  public void removeFiles(boolean keepData) throws IOException {
    if (keepData) {
      DirectoryTrees.delete(layout.run());
    } else {
      removePodLogs();
      new StandardPaths(spec).remove();
      removeDataDirectory();
    }
    if (!spec.slot().isNamed()) {
      Files.deleteIfExists(SystemdServiceControl.PID_FILE);
    }
    Files.deleteIfExists(HostClusters.LOCAL.activeSpec(spec.slot()));
    progress.accept(
        keepData
            ? "objects, volumes and images kept in " + layout.root()
            : layout.root() + " removed");
  }

  /** The nodes of {@code up} keep their logs in the data directory. */
  private void removePodLogs() throws IOException {
    if (spec.network().isHostNode()) {
      for (LocalNode place : spec.localNodes()) {
        Path kubelet = layout.kubeletDirectory(place.name());
        ContainerLogStore.deletePodLogs(new PodPaths(kubelet, PodPaths.STANDARD_LOG_ROOT));
      }
    }
  }

  /** Deletes the data directory. If it is a mount point, it is emptied and stays mounted. */
  private void removeDataDirectory() throws IOException {
    Path root = layout.root();
    HostMounts.detachBelow(root, relative -> !relative.toString().isEmpty());
    if (HostMounts.isMountPoint(root)) {
      DirectoryTrees.deleteAllExcept(root.resolve("lost+found"), root);
    } else {
      DirectoryTrees.delete(root);
    }
    Path parent = HostClusters.LOCAL.namedRoot();
    if (parent.equals(root.getParent())
        && Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)
        && DirectoryTrees.isEmpty(parent)
        && !HostMounts.isMountPoint(parent)) {
      Files.delete(parent);
    }
  }
}
