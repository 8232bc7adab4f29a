package kontiki.chaos.kubernetes;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.chaos.cluster.FaultyDisk;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultSchedule;
import kontiki.chaos.kubernetes.ChaosKubernetesCluster.Component;
import kontiki.chaos.kubernetes.checker.RecoveryChecker;

/**
 * Uses up one or two resources of components, gives them back, and waits for the cluster to recover
 * by itself. Each resource takes the component types in turn. Not thread-safe.
 */
final class ResourceFaultInjector {
  /**
   * The faults that use up one resource, in the order in which a pair starts them. Only a working
   * API server can be given the objects that fill its heap.
   */
  static final List<FaultKind> SINGLE_KINDS =
      List.of(
          FaultKind.EXHAUST_HEAP,
          FaultKind.EXHAUST_DISK,
          FaultKind.EXHAUST_INODES,
          FaultKind.EXHAUST_FILES,
          FaultKind.EXHAUST_PIDS,
          FaultKind.EXHAUST_CONNECTIONS);

  /** Longer than the intervals at which components measure their disks and renew their Leases. */
  private static final Duration MIN_DURATION = Duration.ofSeconds(12);

  private record Target(FaultKind kind, Component component) {}

  private final ChaosKubernetesCluster cluster;
  private final RecordingApiClient session;
  private final RecoveryProbe probe;
  private final List<FaultKind> pairable;
  private final Map<FaultKind, Integer> picks = new EnumMap<>(FaultKind.class);
  private volatile boolean hasRecovered = true;

  ResourceFaultInjector(
      ChaosKubernetesCluster cluster, RecordingApiClient session, List<FaultKind> faults) {
    this.cluster = cluster;
    this.session = session;
    this.probe = new RecoveryProbe(session, cluster.nodes().size());
    this.pairable = resources(faults);
  }

  /** Returns the resources that the faults use up. Pairs use all, unless two or more are named. */
  static List<FaultKind> resources(List<FaultKind> faults) {
    List<FaultKind> named = SINGLE_KINDS.stream().filter(faults::contains).toList();
    return named.size() < 2 && faults.contains(FaultKind.EXHAUST_PAIR) ? SINGLE_KINDS : named;
  }

  /** Returns false if the cluster did not recover from the latest fault. Any thread may call it. */
  boolean hasRecovered() {
    return hasRecovered;
  }

  void inject(FaultSchedule.Step step, Consumer<String> recorder)
      throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesChaosRun.HEALTHY_TIMEOUT);
    List<Target> targets = new ArrayList<>();
    for (FaultKind kind : kinds(step)) {
      targets.add(new Target(kind, choose(kind, step.pick())));
    }
    String fault = step.kind().flag() + " " + describe(targets);
    recorder.accept(fault);
    hold(targets, MIN_DURATION.plusMillis(step.durationMillis()));
    recorder.accept(RecoveryChecker.END_PREFIX + fault);
    hasRecovered = probe.awaitRecovery();
  }

  private List<FaultKind> kinds(FaultSchedule.Step step) {
    if (step.kind() != FaultKind.EXHAUST_PAIR) {
      return List.of(step.kind());
    }
    var rest = new ArrayList<>(pairable);
    FaultKind first = rest.remove(step.pick() % rest.size());
    FaultKind second = rest.get(step.pick() / pairable.size() % rest.size());
    return Stream.of(first, second).sorted(Comparator.comparingInt(SINGLE_KINDS::indexOf)).toList();
  }

  private Component choose(FaultKind kind, int firstPick) throws IOException {
    var candidates =
        cluster.components().stream()
            .filter(component ->
                switch (kind) {
                  case EXHAUST_HEAP -> component.isJvm();
                  case EXHAUST_CONNECTIONS -> cluster.address(component).isPresent();
                  default -> true;
                })
            .toList();
    int pick = picks.merge(kind, firstPick / 2, (previous, _) -> previous + 1);
    return ComponentFaultDriver.choose(candidates, pick);
  }

  private static String describe(List<Target> targets) {
    return targets.size() == 1
        ? targets.getFirst().component().name()
        : targets.stream()
            .map(target -> target.kind().flag() + ":" + target.component().name())
            .collect(Collectors.joining(","));
  }

  /** Uses up the resources in order, and gives them back in the opposite order. */
  private void hold(List<Target> targets, Duration duration)
      throws IOException, InterruptedException {
    if (targets.isEmpty()) {
      TimeUnit.MILLISECONDS.sleep(duration.toMillis());
      return;
    }
    try (Closeable _ = exhaust(targets.getFirst())) {
      hold(targets.subList(1, targets.size()), duration);
    }
  }

  private Closeable exhaust(Target target) throws IOException {
    Component component = target.component();
    return switch (target.kind()) {
      case EXHAUST_DISK -> {
        FaultyDisk disk = cluster.disk(component);
        disk.fill(0);
        yield disk::freeSpace;
      }
      case EXHAUST_INODES -> {
        FaultyDisk disk = cluster.disk(component);
        disk.fillInodes();
        yield disk::freeInodes;
      }
      case EXHAUST_HEAP ->
          component.type().equals("apiserver")
              ? HeapFiller.fill(session.client())
              : cluster.fillHeap(component);
      case EXHAUST_FILES -> limit(component, ProcessLimits::exhaustFileDescriptors);
      case EXHAUST_PIDS -> limit(component, ProcessLimits::exhaustPids);
      case EXHAUST_CONNECTIONS -> IdleConnections.open(cluster.address(component).orElseThrow());
      default -> throw new IllegalArgumentException(target.kind() + " uses up no single resource");
    };
  }

  private interface Limit {
    Closeable lower(long pid) throws IOException;
  }

  /** The first fault of a pair may have made the process exit, which leaves nothing to limit. */
  private static Closeable limit(Component component, Limit limit) throws IOException {
    try {
      return limit.lower(component.pid());
    } catch (IOException e) {
      if (component.isRunning()) {
        throw e;
      }
      return () -> {};
    }
  }
}
