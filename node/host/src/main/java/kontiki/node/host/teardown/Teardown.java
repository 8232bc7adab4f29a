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
 * Ends a cluster, whole or half-made, running or dead, and takes away what it put on the machine.
 * The order matters: who would start things anew goes first, then pods through their engines, then
 * engines, then what is left by force, then mounts, groups, network and files. Ends no process that
 * does not bear the cluster's mark or live in its control groups.
 */
public final class Teardown {

  private static final Duration GRACE = Duration.ofSeconds(4);
  private static final Duration AFTER_KILL = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final Layout layout;
  private final ClusterProcesses processes;
  private final Consumer<String> progress;

  /**
   * A teardown.
   *
   * @param progress is told each step when it is done
   */
  public Teardown(ClusterSpec spec, Consumer<String> progress) {
    this.spec = spec;
    this.layout = spec.layout();
    this.processes = new ClusterProcesses(spec.id());
    this.progress = progress;
  }

  /** Stops everything that runs and removes what is not a file of the data directory. */
  public void run() throws IOException, InterruptedException {
    run(Long.MAX_VALUE);
  }

  /** The same, with no pod getting a longer grace period than this. */
  public void run(long graceLimitSeconds) throws IOException, InterruptedException {
    stop("supervisor", GRACE, Topology.SUPERVISOR::equals);
    stop(
        "kubelets and proxies",
        kubeletsGrace(),
        name -> name.contains("/") && !name.endsWith("/containerd"));
    TreeSet<String> sandboxes = removePods(graceLimitSeconds);
    stopControlPlane();
    stop("container engines", GRACE, name -> name.endsWith("/containerd"));
    killRest();
    Mounts.detachBelow(layout.root(), Teardown::isMountOfPods);
    EngineLeftovers.remove(spec, sandboxes);
    Cgroups.remove();
    Fabric.remove(spec);
    restoreHost(progress);
    progress.accept("network, mounts and control groups removed");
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

  /** Other mounts in the data directory are disks of the user's, which a restart needs. */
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

  /** When the machine shuts down, a kubelet ends its pods first, in the time that it was given. */
  private Duration kubeletsGrace() {
    Duration longest = Duration.ZERO;
    for (NodePlace place : spec.places()) {
      try {
        Duration own = new KubeletFolder(spec, place.name()).shutdownTime();
        longest = own.compareTo(longest) > 0 ? own : longest;
      } catch (IOException wrong) {
        progress.accept("pods of " + place.name() + " are not waited for: " + wrong.getMessage());
      }
    }
    return GRACE.plus(longest);
  }

  private void stopControlPlane() {
    stop("control plane and store", GRACE, name -> !name.contains("/"));
  }

  /** Asks components to end, and ends those that do not. */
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

  /** Removes the pods of all nodes at once; the answer names every sandbox that there was. */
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
              + " does not end: '"
              + Called.NAME
              + " "
              + spec.ending()
              + "' again may help");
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

  /** A data directory that is a disk of its own is emptied, and stays mounted. */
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
