package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultSchedule;
import kontiki.chaos.kubernetes.DevelopmentCluster.Component;

/**
 * Injects the scheduled faults into the components of a cluster. Every component type is targeted
 * equally often, regardless of its instance count. The cluster's supervisor restarts killed
 * components. Not thread-safe.
 */
final class ComponentFaults {
  /** The faults that {@code --faults all} selects for a cluster. */
  static final List<FaultKind> KINDS =
      List.of(
          FaultKind.KILL,
          FaultKind.KILL_ALL,
          FaultKind.TERMINATE,
          FaultKind.PAUSE,
          FaultKind.API_AWAY,
          FaultKind.UPSTREAM_GONE,
          FaultKind.FULL_DISK);

  /**
   * The default faults plus one that kills otherwise undisturbed pods and must be requested
   * explicitly.
   */
  static final List<FaultKind> ALL =
      Stream.concat(KINDS.stream(), Stream.of(FaultKind.KILL_NODE)).toList();

  private final DevelopmentCluster cluster;
  private final MachineFaults machines;
  private final FaultSchedule schedule;
  private final Consumer<String> note;
  private final CountDownLatch stopped;

  /**
   * @param note called before each fault and when it is over
   * @param stopped no fault starts once this is counted down
   */
  ComponentFaults(
      DevelopmentCluster cluster,
      MachineFaults machines,
      FaultSchedule schedule,
      Consumer<String> note,
      CountDownLatch stopped) {
    this.cluster = cluster;
    this.machines = machines;
    this.schedule = schedule;
    this.note = note;
    this.stopped = stopped;
  }

  /**
   * @throws IOException if a component could not be signalled
   */
  void run() throws IOException, InterruptedException {
    while (true) {
      var step = schedule.next();
      if (stopped.await(step.quietMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
      var components = cluster.components();
      var one = choose(components, step.pick());
      var held = Duration.ofMillis(step.heldMillis());
      switch (step.kind()) {
        case KILL -> ended(step.kind(), List.of(one), "KILL", held);
        case KILL_ALL -> ended(step.kind(), components, "KILL", held);
        case TERMINATE -> ended(step.kind(), List.of(one), "TERM", held);
        case PAUSE -> paused(one, held);
        case KILL_NODE -> nodeKilled(step.pick(), held);
        case API_AWAY -> whole(step.kind(), () -> machines.apiAway(stopped));
        case UPSTREAM_GONE -> whole(step.kind(), () -> machines.upstreamGone(held));
        case FULL_DISK -> whole(step.kind(), () -> machines.fullDisk(step.pick()));
        default ->
            throw new IllegalArgumentException(
                "cluster components do not support the fault " + step.kind());
      }
    }
  }

  /** Selects a component type first, then a member or node. */
  static Component choose(List<Component> components, int pick) {
    var roles =
        components.stream()
            .collect(Collectors.groupingBy(Component::role, TreeMap::new, Collectors.toList()));
    var role = new ArrayList<>(roles.values()).get(pick % roles.size());
    return role.get(pick / roles.size() % role.size());
  }

  private interface Fault {
    void strike() throws IOException, InterruptedException;
  }

  /** Records the start and end of a fault that reverts itself. */
  private void whole(FaultKind kind, Fault fault) throws IOException, InterruptedException {
    note.accept(kind.flag());
    fault.strike();
    note.accept("end of " + kind.flag());
  }

  private void ended(FaultKind kind, List<Component> victims, String signal, Duration held)
      throws IOException, InterruptedException {
    note.accept(kind.flag() + " " + names(victims));
    for (var victim : victims) {
      signal(signal, victim);
    }
    awaitSuccessors(victims, held);
  }

  /**
   * Kills a node as a power failure would, except that written data is kept. Waits for the cluster
   * to be healthy first.
   */
  private void nodeKilled(int pick, Duration held) throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesRun.HEALTHY_WITHIN);
    var nodes = cluster.nodes();
    String node = nodes.get(pick % nodes.size());
    var victims =
        cluster.components().stream().filter(each -> each.name().startsWith(node + "/")).toList();
    note.accept(FaultKind.KILL_NODE.flag() + " " + node);
    cluster.killAllOn(node);
    awaitSuccessors(victims, held);
  }

  private void awaitSuccessors(List<Component> victims, Duration held)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + held.toNanos();
    var back = new ArrayList<Component>();
    for (var victim : victims) {
      long left = Math.max(0, deadline - System.nanoTime());
      if (cluster.awaitSuccessor(victim, Duration.ofNanos(left))) {
        back.add(victim);
      }
    }
    if (!back.isEmpty()) {
      note.accept("running " + names(back));
    }
  }

  private void paused(Component victim, Duration held) throws IOException, InterruptedException {
    note.accept(FaultKind.PAUSE.flag() + " " + victim.name());
    signal("STOP", victim);
    try {
      TimeUnit.MILLISECONDS.sleep(held.toMillis());
    } finally {
      note.accept("resume " + victim.name());
      signal("CONT", victim);
    }
  }

  private static String names(List<Component> components) {
    return components.stream().map(Component::name).collect(Collectors.joining(","));
  }

  /** Sends a signal, unless the component is being restarted and has no process. */
  static void signal(String name, Component component) throws IOException, InterruptedException {
    if (component.pid() > 0 && ProcessHandle.of(component.pid()).isPresent()) {
      new ProcessBuilder("kill", "-" + name, Long.toString(component.pid())).start().waitFor();
    }
  }
}
