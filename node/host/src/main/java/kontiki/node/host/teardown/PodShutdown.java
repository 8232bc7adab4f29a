package kontiki.node.host.teardown;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.kubelet.runtime.Labels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the containers of one node as a kubelet would, without changing any API object: SIGTERM,
 * then SIGKILL after the pod's grace period. Pods stop in parallel; in each, sidecars stop last.
 * Their restart policy starts them again when the node comes back.
 */
final class PodShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(PodShutdown.class);

  /** Kubernetes' default. */
  private static final long DEFAULT_GRACE_SECONDS = 30;

  /** What a kubelet gives a container whose pod has used up its time. */
  private static final long LAST_SECONDS = 2;

  private final CriRuntime runtime;
  private final long limitSeconds;

  /**
   * A shutdown.
   *
   * @param limitSeconds the longest grace period that any pod gets
   */
  PodShutdown(CriRuntime runtime, long limitSeconds) {
    this.runtime = runtime;
    this.limitSeconds = limitSeconds;
  }

  /** Returns when all containers have stopped. */
  void run(Consumer<String> progress) {
    Collection<List<Container>> pods =
        runtime.listContainers(ContainerFilter.getDefaultInstance()).stream()
            .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
            .collect(Collectors.groupingBy(Container::getPodSandboxId))
            .values();
    long longest = pods.stream().mapToLong(this::graceSeconds).max().orElse(0);
    if (longest == 0) {
      return;
    }
    progress.accept(
        "stopping %d %s, waiting up to %d s"
            .formatted(pods.size(), pods.size() == 1 ? "pod" : "pods", longest));
    inParallel(pods, this::stopPod);
  }

  private long graceSeconds(List<Container> pod) {
    String seconds = pod.getFirst().getAnnotationsOrDefault(Labels.GRACE_PERIOD, "");
    return Math.min(
        limitSeconds,
        seconds.matches("\\d{1,18}") ? Long.parseLong(seconds) : DEFAULT_GRACE_SECONDS);
  }

  private void stopPod(List<Container> pod) {
    long grace = graceSeconds(pod);
    long started = System.nanoTime();
    inParallel(pod.stream().filter(one -> !isSidecar(one)).toList(), one -> stop(one, grace));
    List<Container> sidecars =
        pod.stream()
            .filter(PodShutdown::isSidecar)
            .sorted(Comparator.comparingLong(Container::getCreatedAt).reversed())
            .toList();
    for (Container sidecar : sidecars) {
      long left = grace - TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started);
      stop(sidecar, Math.max(left, Math.min(grace, LAST_SECONDS)));
    }
  }

  private static boolean isSidecar(Container container) {
    return container.containsAnnotations("kontiki.dev/sidecar");
  }

  private void stop(Container container, long seconds) {
    try {
      runtime.stopContainer(container.getId(), seconds);
    } catch (CriException failed) {
      LOG.warn(
          "container did not stop, and is killed: id={} reason={}",
          container.getId(),
          failed.getMessage());
    }
  }

  private static <T> void inParallel(Collection<T> all, Consumer<T> action) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      all.forEach(one -> threads.execute(() -> action.accept(one)));
    }
  }
}
