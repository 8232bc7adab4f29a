package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.base.limits.FairShare;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.logs.ContainerLogManager;
import kontiki.node.kubelet.plan.KubeletPodSpecLimits;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits what finished pods keep on the node, since no quota counts them. Beyond the budget, a
 * pod's containers are removed and its logs go to the archive. Its status stays. Thread-safe.
 */
public final class FinishedPodCollector {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  /** A quarter of the gRPC message that must hold the runtime's list of all containers. */
  private static final long MAX_METADATA_BYTES = 4 << 20;

  /** About what the runtime lists for a sandbox or a container, without the pod's own texts. */
  private static final long BYTES_PER_CONTAINER = 2048;

  /** Logs may use the file system's size divided by this. */
  private static final int DISK_DIVISOR = 10;

  /** One call frees about this much, so that the eviction manager can check other signals too. */
  private static final long STEP_LOG_BYTES = 256 << 20;

  private static final int STEP_PODS = 50;
  private static final Logger LOG = LoggerFactory.getLogger(FinishedPodCollector.class);

  /** What all pods share. Each is thread-safe. */
  record Services(
      PodPaths paths,
      RuntimeStateReader reader,
      PodRuntimeManager runtime,
      PodStatusSink statuses,
      ContainerLogManager logs) {}

  private final Services services;
  private final Supplier<List<Pod>> pods;
  private final ReentrantLock lock = new ReentrantLock();

  /** The UIDs of the finished pods that keep nothing any more. */
  private final Set<String> collected = new HashSet<>();

  FinishedPodCollector(Services services, Supplier<List<Pod>> pods) {
    this.services = services;
    this.pods = pods;
  }

  /** Frees what exceeds the budget, and returns the delay before the next call. */
  public Duration sync() {
    try {
      return collect(false) ? Duration.ZERO : PERIOD;
    } catch (CriException unavailable) {
      LOG.warn("event=finished-pods-not-collected error={}", unavailable.getMessage());
      return PERIOD;
    }
  }

  /** Frees some finished pods despite the budget. Returns false if none keeps anything. */
  public boolean freeDiskSpace() {
    return collect(true);
  }

  private boolean collect(boolean ignoreBudget) {
    lock.lock();
    try {
      long freedBytes = 0;
      int freedPods = 0;
      for (Pod pod : overBudget(ignoreBudget)) {
        long bytes = logBytes(pod);
        if (free(pod) || bytes > logBytes(pod)) {
          freedBytes += bytes;
          freedPods++;
        }
        if (freedBytes >= STEP_LOG_BYTES || freedPods >= STEP_PODS) {
          break;
        }
      }
      return freedPods > 0;
    } finally {
      lock.unlock();
    }
  }

  private List<Pod> overBudget(boolean ignoreBudget) {
    List<Pod> finished = pods.get().stream().filter(Pods::isFinished).toList();
    collected.retainAll(
        finished.stream().map(FinishedPodCollector::uid).collect(Collectors.toSet()));
    long budget =
        Math.max(
            MAX_METADATA_BYTES, services.paths().logRoot().toFile().getTotalSpace() / DISK_DIVISOR);
    List<FairShare.Item<Pod>> items =
        finished.stream()
            .filter(pod -> !collected.contains(uid(pod)) && services.statuses().settled(uid(pod)))
            .sorted(Comparator.comparing(FinishedPodCollector::created))
            .map(pod ->
                new FairShare.Item<>(
                    pod, pod.getMetadata().getNamespace(), charge(pod, budget, ignoreBudget)))
            .toList();
    return FairShare.overBudget(items, ignoreBudget ? 0 : budget);
  }

  /** Returns the size of the logs, or the share of the metadata as a share of the budget. */
  private long charge(Pod pod, long budget, boolean onlyDisk) {
    int containers = 1 + PodSpecContainers.allWithEphemeral(pod.getSpec()).size();
    long metadata = KubeletPodSpecLimits.metadataBytes(pod) + BYTES_PER_CONTAINER * containers;
    return Math.max(logBytes(pod), onlyDisk ? metadata : budget / MAX_METADATA_BYTES * metadata);
  }

  /** Returns whether the runtime had something of the pod, and has removed it. */
  private boolean free(Pod pod) {
    PodRuntimeState runs = services.reader().read(uid(pod));
    if (!runs.isStopped()) {
      return false;
    }
    boolean removed = services.runtime().removeFromRuntime(pod, runs);
    services.logs().podRemoved(uid(pod));
    // What the runtime refuses to remove is retried when the pod is deleted.
    collected.add(uid(pod));
    if (!removed || runs.sandboxes().isEmpty()) {
      return false;
    }
    LOG.info("pod={} event=finished-pod-collected", Store.key(pod));
    return true;
  }

  private long logBytes(Pod pod) {
    return services.logs().store().podDirectoryBytes(uid(pod));
  }

  private static String created(Pod pod) {
    return Objects.requireNonNullElse(pod.getMetadata().getCreationTimestamp(), "");
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }
}
