package kontiki.node.host.teardown;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.firewall.IptablesFirewall;
import kontiki.node.host.machine.Cgroups;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Fabric;
import kontiki.node.host.machine.Mounts;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.outbound.OutboundAccess;
import kontiki.node.host.service.ServiceControl;
import kontiki.node.host.supervise.Topology;

/**
 * Stops a cluster in any state, even partly created or crashed, and removes what it added to the
 * host. The order matters: first the components that would restart things, then pods through their
 * runtimes, the control plane and the runtimes, then remaining processes by force, and finally
 * mounts, cgroups, network and files. Only processes that have the cluster's ID or are in its
 * cgroups are killed.
 */
public final class Teardown {

  private static final Duration GRACE = Duration.ofSeconds(4);
  private static final Duration AFTER_KILL = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final Layout layout;
  private final ClusterProcesses processes;
  private final Consumer<String> progress;

  /**
   * Creates a teardown.
   *
   * @param progress receives a message after each step
   */
  public Teardown(ClusterSpec spec, Consumer<String> progress) {
    this.spec = spec;
    this.layout = spec.layout();
    this.processes = new ClusterProcesses(spec.id());
    this.progress = progress;
  }

  /** Stops all processes and removes everything except the files in the data directory. */
  public void run() throws IOException, InterruptedException {
    run(Long.MAX_VALUE);
  }

  /** Like {@link #run()}, but caps the grace period of every pod. */
  public void run(long graceLimitSeconds) throws IOException, InterruptedException {
    stop("supervisor", GRACE, Topology.SUPERVISOR::equals);
    stop(
        "kubelets and proxies",
        kubeletsGrace(),
        name -> name.contains("/") && !name.endsWith("/containerd"));
    TreeSet<String> sandboxes = removePods(graceLimitSeconds);
    stopControlPlane();
    stop("container runtimes", GRACE, name -> name.endsWith("/containerd"));
    killRest();
    Mounts.detachBelow(layout.root(), Teardown::isMountOfPods);
    EngineLeftovers.remove(spec, sandboxes);
    Cgroups.remove();
    Fabric.remove(spec);
    restoreHost(progress);
    progress.accept("network, mounts and cgroups removed");
  }

  /** Removes the host's firewall and NAT rules, and restores its kernel settings. */
  public static void restoreHost(Consumer<String> progress) throws IOException {
    IptablesFirewall.remove();
    List<String> bridges = OutboundAccess.closeHost();
    if (!bridges.isEmpty()) {
      progress.accept(
          "warning: IP forwarding stays on for %s, so this host can route between its networks; 'iptables -P FORWARD DROP' prevents that"
              .formatted(String.join(", ", bridges)));
    }
  }

  /**
   * Returns whether a mount belongs to pods. Other mounts in the data directory are the user's
   * disks, which a restart needs.
   */
  static boolean isMountOfPods(Path relative) {
    return relative
        .toString()
        .matches("(?s)nodes/[^/]+/(kubelet(/(?!disks$).+)?|containerd/(?!root$).+)|run/.+");
  }

  /** Stops the components and containerd, and leaves containers and their network running. */
  public void stopComponents() {
    stop("supervisor", GRACE, Topology.SUPERVISOR::equals);
    stop("kubelets, proxies and containerd", GRACE, name -> name.contains("/"));
    stopControlPlane();
  }

  /**
   * Returns how long to wait for kubelets. During a host shutdown a kubelet first stops its pods,
   * within its configured shutdown grace period.
   */
  private Duration kubeletsGrace() {
    Duration longest = Duration.ZERO;
    for (NodePlace place : spec.places()) {
      try {
        Duration own = new KubeletFolder(spec, place.name()).shutdownTime();
        longest = own.compareTo(longest) > 0 ? own : longest;
      } catch (IOException wrong) {
        progress.accept("not waiting for the pods on " + place.name() + ": " + wrong.getMessage());
      }
    }
    return GRACE.plus(longest);
  }

  private void stopControlPlane() {
    stop("control plane and datastore", GRACE, name -> !name.contains("/"));
  }

  /** Sends SIGTERM to the matching components, then SIGKILL after the grace period. */
  private void stop(String what, Duration grace, Predicate<String> which) {
    Supplier<List<ProcessIdentity>> running =
        () ->
            processes.all().stream()
                .filter(one -> ClusterProcesses.component(one).filter(which).isPresent())
                .toList();
    List<ProcessIdentity> found = running.get();
    if (found.isEmpty()) {
      return;
    }
    found.forEach(ProcessIdentity::terminate);
    if (!Patience.until(grace, () -> found.stream().noneMatch(ProcessIdentity::isAlive))) {
      found.forEach(ProcessIdentity::kill);
      Patience.until(AFTER_KILL, () -> found.stream().noneMatch(ProcessIdentity::isAlive));
    }
    progress.accept(what + " stopped");
  }

  /** Stops the pods of all nodes in parallel, and returns the IDs of all their sandboxes. */
  private TreeSet<String> removePods(long graceLimitSeconds)
      throws IOException, InterruptedException {
    List<PodRemoval> removals = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (NodePlace place : spec.places()) {
      PodRemoval removal =
          new PodRemoval(
              layout.engineSocket(place.name()),
              graceLimitSeconds,
              step -> progress.accept(place.name() + ": " + step));
      if (processes.component(Topology.engineName(place.name())).isPresent()) {
        threads.add(Thread.ofVirtual().start(removal));
      }
      removals.add(removal);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    TreeSet<String> sandboxes = new TreeSet<>();
    removals.forEach(removal -> sandboxes.addAll(removal.sandboxes()));
    if (!sandboxes.isEmpty()) {
      progress.accept("pods stopped");
    }
    for (NodePlace place : spec.places()) {
      sandboxes.addAll(EngineLeftovers.sandboxes(layout, place.name()));
    }
    return sandboxes;
  }

  private void killRest() throws IOException {
    for (ProcessIdentity process : rest()) {
      process.kill();
    }
    if (!Patience.until(AFTER_KILL, () -> rest().isEmpty())) {
      throw new IOException(
          "process "
              + rest().getFirst().pid()
              + " did not exit: try '"
              + Called.NAME
              + " "
              + spec.ending()
              + "' again");
    }
  }

  private List<ProcessIdentity> rest() {
    try {
      List<ProcessIdentity> rest = new ArrayList<>(processes.all());
      rest.addAll(Cgroups.processes());
      rest.removeIf(process -> process.pid() == ProcessHandle.current().pid());
      return rest;
    } catch (IOException gone) {
      return List.of();
    }
  }

  /** Removes the data directory, or with {@code keepData} only its temporary files. */
  public void removeFiles(boolean keepData) throws IOException {
    if (keepData) {
      Trees.delete(layout.run());
    } else {
      removeDataDirectory();
    }
    Files.deleteIfExists(ServiceControl.PID_FILE);
    Files.deleteIfExists(Layout.POINTER);
    progress.accept(
        keepData
            ? "objects, volumes and images kept in " + layout.root()
            : layout.root() + " removed");
  }

  /** Deletes the data directory. If it is a mount point, it is emptied and stays mounted. */
  private void removeDataDirectory() throws IOException {
    Path root = layout.root();
    Mounts.detachBelow(root, relative -> !relative.toString().isEmpty());
    if (Mounts.isMountPoint(root)) {
      Trees.deleteAround(root.resolve("lost+found"), root);
    } else {
      Trees.delete(root);
    }
  }
}
