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
import kontiki.base.process.CommandRunner;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultSchedule;
import kontiki.chaos.kubernetes.ChaosKubernetesCluster.Component;

/**
 * Injects the scheduled faults into the components of a cluster. Every component type is targeted
 * equally often, regardless of its instance count. The cluster's supervisor restarts killed
 * components. Not thread-safe.
 *
 * @param recorder called before each fault and when it is over
 * @param stopped no fault starts once this is counted down
 */
record ComponentFaultDriver(
    ChaosKubernetesCluster cluster,
    KubernetesOutageFaultInjector outages,
    ResourceFaultInjector resources,
    FaultSchedule schedule,
    Consumer<String> recorder,
    CountDownLatch stopped) {
  /** The faults that {@code --faults all} selects for a cluster. */
  static final List<FaultKind> DEFAULT_KINDS =
      List.of(
          FaultKind.KILL,
          FaultKind.KILL_ALL,
          FaultKind.TERMINATE,
          FaultKind.PAUSE,
          FaultKind.API_AWAY,
          FaultKind.UPSTREAM_GONE,
          FaultKind.FULL_DISK);

  /** The default faults, plus opt-in ones that may stop otherwise undisturbed pods. */
  static final List<FaultKind> SUPPORTED_KINDS =
      Stream.of(
              DEFAULT_KINDS,
              List.of(FaultKind.KILL_NODE),
              ResourceFaultInjector.SINGLE_KINDS,
              List.of(FaultKind.EXHAUST_PAIR))
          .flatMap(List::stream)
          .toList();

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
      var target = choose(components, step.pick());
      var duration = Duration.ofMillis(step.durationMillis());
      switch (step.kind()) {
        case KILL -> signalAndAwaitRestart(step.kind(), List.of(target), "KILL", duration);
        case KILL_ALL -> signalAndAwaitRestart(step.kind(), components, "KILL", duration);
        case TERMINATE -> signalAndAwaitRestart(step.kind(), List.of(target), "TERM", duration);
        case PAUSE -> pause(target, duration);
        case KILL_NODE -> killNode(step.pick(), duration);
        case API_AWAY -> injectAndRecord(step.kind(), () -> outages.injectApiServerOutage(stopped));
        case UPSTREAM_GONE ->
            injectAndRecord(step.kind(), () -> outages.injectUpstreamDnsOutage(duration));
        case FULL_DISK -> injectAndRecord(step.kind(), () -> outages.fillDisk(step.pick()));
        case EXHAUST_DISK,
            EXHAUST_INODES,
            EXHAUST_HEAP,
            EXHAUST_FILES,
            EXHAUST_PIDS,
            EXHAUST_CONNECTIONS,
            EXHAUST_PAIR -> {
          resources.inject(step, recorder);
          if (!resources.hasRecovered()) {
            stopped.countDown();
          }
        }
        default ->
            throw new IllegalArgumentException(
                "cluster components do not support the fault " + step.kind());
      }
    }
  }

  /** Selects a component type first, then a member or node. */
  static Component choose(List<Component> components, int pick) {
    var byType =
        components.stream()
            .collect(Collectors.groupingBy(Component::type, TreeMap::new, Collectors.toList()));
    var ofType = new ArrayList<>(byType.values()).get(pick % byType.size());
    return ofType.get(pick / byType.size() % ofType.size());
  }

  private interface Fault {
    void inject() throws IOException, InterruptedException;
  }

  /** Records the start and end of a fault that reverts itself. */
  private void injectAndRecord(FaultKind kind, Fault fault)
      throws IOException, InterruptedException {
    recorder.accept(kind.flag());
    fault.inject();
    recorder.accept("end of " + kind.flag());
  }

  private void signalAndAwaitRestart(
      FaultKind kind, List<Component> victims, String signal, Duration duration)
      throws IOException, InterruptedException {
    recorder.accept(kind.flag() + " " + names(victims));
    for (var victim : victims) {
      signal(signal, victim);
    }
    awaitRestarts(victims, duration);
  }

  /**
   * Kills a node as a power failure would, except that written data is kept. Waits for the cluster
   * to be healthy first.
   */
  private void killNode(int pick, Duration duration) throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesChaosRun.HEALTHY_TIMEOUT);
    var nodes = cluster.nodes();
    String node = nodes.get(pick % nodes.size());
    var victims =
        cluster.components().stream().filter(each -> each.name().startsWith(node + "/")).toList();
    recorder.accept(FaultKind.KILL_NODE.flag() + " " + node);
    cluster.killAllOn(node);
    awaitRestarts(victims, duration);
  }

  private void awaitRestarts(List<Component> victims, Duration duration)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + duration.toNanos();
    var restarted = new ArrayList<Component>();
    for (var victim : victims) {
      long left = Math.max(0, deadline - System.nanoTime());
      if (cluster.awaitRestart(victim, Duration.ofNanos(left))) {
        restarted.add(victim);
      }
    }
    if (!restarted.isEmpty()) {
      recorder.accept("running " + names(restarted));
    }
  }

  private void pause(Component victim, Duration duration) throws IOException, InterruptedException {
    recorder.accept(FaultKind.PAUSE.flag() + " " + victim.name());
    signal("STOP", victim);
    try {
      TimeUnit.MILLISECONDS.sleep(duration.toMillis());
    } finally {
      recorder.accept("resume " + victim.name());
      signal("CONT", victim);
    }
  }

  private static String names(List<Component> components) {
    return components.stream().map(Component::name).collect(Collectors.joining(","));
  }

  /** Sends a signal, unless the component is being restarted and has no process. */
  static void signal(String name, Component component) throws IOException {
    if (component.pid() > 0 && ProcessHandle.of(component.pid()).isPresent()) {
      CommandRunner.tryRun("", List.of("kill", "-" + name, Long.toString(component.pid())));
    }
  }
}
