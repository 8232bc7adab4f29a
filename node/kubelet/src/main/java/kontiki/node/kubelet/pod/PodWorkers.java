package kontiki.node.kubelet.pod;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.probe.ProbeMetrics;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.QosCgroupManager;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.runtime.RuntimeStateReader.PodIdentity;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.volume.VolumeManager;
import kontiki.orchestrator.client.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages one {@link PodWorker} per pod. The container runtime is relisted every {@link
 * KubeletConfig#RELIST_PERIOD}, and a worker is woken when its pod's state changes. Once all
 * sources have synced, pods that exist in the runtime but in no source are stopped and removed.
 * Thread-safe.
 */
public final class PodWorkers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodWorkers.class);

  /** The default grace period for orphaned pods, whose spec is no longer known. */
  private static final long ORPHAN_GRACE_SECONDS = 30;

  /**
   * How long {@link #close} waits for runtime calls that cannot be cancelled, such as a container
   * start. It is shorter than the 20 seconds after which a stopping component is killed.
   */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);

  /** How often orphaned pod directories are cleaned up, and failed removals are retried. */
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);

  private static final Duration EMPTY_RELIST_DELAY = Duration.ofSeconds(29);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  /** What all pods share. Each is thread-safe. */
  record Services(
      PodPaths paths,
      RuntimeStateReader reader,
      PodRuntimeManager runtime,
      ContainerLifecycle lifecycle,
      PodAdmissionManager admissions,
      ProbeMetrics probeCounts,
      PodWorkerMetrics metrics,
      VolumeManager volumes) {}

  private final PodWorkerDependencies deps;
  private final Services services;
  private final PodWorkerFactory factory;
  private final QosCgroupManager qos;
  private final FinishedPodCollector finishedPods;
  private final Map<String, PodWorker> workers = new LinkedHashMap<>();
  private final Semaphore newWorkers = new Semaphore(0);
  private final Set<String> orphans = ConcurrentHashMap.newKeySet();

  /** The UIDs of stopped orphans that the runtime failed to remove since the last sweep. */
  private final Set<String> failedRemovals = ConcurrentHashMap.newKeySet();

  private Map<PodIdentity, Set<String>> states = Map.of();
  private Instant sweptAt = Instant.MIN;
  private volatile boolean sourcesComplete;
  private volatile long relistedNanos = System.nanoTime();

  @GuardedBy("workers")
  private boolean closed;

  private final Thread relist;

  public PodWorkers(KubeletConfig config, PodWorkerDependencies deps) {
    this.deps = deps;
    this.factory = new PodWorkerFactory(config, deps, this);
    this.services = factory.podWorkersServices();
    this.finishedPods = factory.finishedPodCollector(this::pods);
    this.qos = new QosCgroupManager(deps.host().cgroups(), CgroupLayout.of(config));
    this.relist = Thread.ofVirtual().name("relist").unstarted(this::relistUntilClosed);
  }

  public void start() {
    qos.update(pods());
    relist.start();
  }

  /** Adds or updates a pod from a source. */
  public void put(Pod pod) {
    String uid = pod.getMetadata().getUid();
    synchronized (workers) {
      if (closed) {
        return;
      }
      PodWorker worker = workers.get(uid);
      if (worker != null) {
        worker.mailbox().update(pod);
        return;
      }
      // A new pod must see current ConfigMaps and Secrets, not those cached for other pods.
      deps.api().objects().invalidate(pod.getMetadata().getNamespace());
      services.admissions().restore(pod);
      PodWorker newWorker = factory.worker(pod, () -> forget(uid));
      workers.put(uid, newWorker);
      newWorkers.release();
      newWorker.start();
    }
  }

  /** Handles the removal of a pod from its source. */
  public void remove(String uid) {
    worker(uid)
        .ifPresent(worker -> {
          services.admissions().release(uid);
          worker.mailbox().remove();
        });
  }

  /** Terminates a pod for an eviction or a node shutdown. */
  public void requestKill(String uid, PodKillRequest request) {
    worker(uid).ifPresent(worker -> worker.mailbox().requestKill(request));
  }

  /** Signals that all sources have synced, so any other pod in the runtime is an orphan. */
  public void sourcesComplete() {
    sourcesComplete = true;
    services.admissions().markSourcesReady();
  }

  /** Syncs the pods that have devices or wait for them. */
  public void devicesChanged() {
    pods().stream()
        .filter(PodAllocators::usesDevices)
        .forEach(pod -> wake(pod.getMetadata().getUid()));
  }

  /** Returns the pods that have a worker. */
  public List<Pod> pods() {
    synchronized (workers) {
      return workers.values().stream().map(PodWorker::pod).toList();
    }
  }

  public Optional<Pod> find(String namespace, String name) {
    return pods().stream()
        .filter(pod ->
            pod.getMetadata().getNamespace().equals(namespace)
                && pod.getMetadata().getName().equals(name))
        .reduce((older, newer) -> newer);
  }

  /** Returns the status that a pod's worker reported last. */
  public Optional<PodStatus> status(String uid) {
    return worker(uid).map(PodWorker::status);
  }

  /** Like {@link #status}, but never returns the status from the pod's source. */
  public Optional<PodStatus> ownStatus(String uid) {
    return worker(uid).map(PodWorker::ownStatus);
  }

  public boolean hasCompleteSources() {
    return sourcesComplete;
  }

  /** Returns whether the relist loop still runs, even if the container runtime is down. */
  public boolean isHealthy() {
    return System.nanoTime() - relistedNanos < STALL_TIMEOUT.toNanos();
  }

  public FinishedPodCollector finishedPods() {
    return finishedPods;
  }

  /** Returns the probe metrics of all pods. */
  public ProbeMetrics probeCounts() {
    return services.probeCounts();
  }

  /** Writes the metrics of pod syncs, relists and volumes. */
  public void writeMetrics(MetricsWriter out) {
    services.metrics().write(out);
    services.volumes().writeMetrics(out);
  }

  /** Reads a pod's state from the container runtime. */
  public PodRuntimeState runtimeState(String uid) {
    return services.reader().read(uid);
  }

  /** Stops all threads and waits for their runtime calls to finish. The containers keep running. */
  @Override
  public void close() {
    relist.interrupt();
    List<PodWorker> closing;
    synchronized (workers) {
      closed = true;
      closing = List.copyOf(workers.values());
    }
    closing.forEach(PodWorker::close);
    Instant deadline = deps.clock().instant().plus(CLOSE_TIMEOUT);
    try {
      if (relist.isAlive() && !relist.join(CLOSE_TIMEOUT)) {
        LOG.warn("event=still-relisting");
      }
      for (PodWorker worker : closing) {
        if (!worker.awaitTermination(Duration.between(deps.clock().instant(), deadline))) {
          LOG.warn("pod={} event=worker-still-running", Store.key(worker.pod()));
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void forget(String uid) {
    synchronized (workers) {
      workers.remove(uid);
    }
  }

  private void relistUntilClosed() {

    try {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.sleep(KubeletConfig.RELIST_PERIOD);

        long startNanos = System.nanoTime();
        boolean isEmpty = false;
        try {
          boolean findsOrphans = sourcesComplete;
          relistOnce();
          qos.update(pods());
          isEmpty = findsOrphans && states.isEmpty();
        } catch (CriException | IOException unreachable) {
          LOG.warn("event=relist-failed error={}", unreachable.getMessage());
        } catch (RuntimeException unexpected) {
          // Keep the thread alive, or container state changes would no longer be detected.
          LOG.error("event=relist-failed", unexpected);
        }
        services.metrics().recordRelist(startNanos);
        relistedNanos = System.nanoTime();
        if (isEmpty) {
          awaitFirstWorker();
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void relistOnce() throws IOException {
    Map<PodIdentity, Set<String>> now = services.reader().states();
    Map<PodIdentity, Set<String>> before = states;
    states = now;
    Set<PodIdentity> all = new LinkedHashSet<>(before.keySet());
    all.addAll(now.keySet());
    for (PodIdentity pod : all) {
      if (!Objects.equals(before.get(pod), now.get(pod))) {
        wake(pod.uid());
      }
    }
    if (sourcesComplete) {
      now.keySet().stream().filter(pod -> !hasWorker(pod.uid())).forEach(this::stopOrphan);
      Instant time = deps.clock().instant();
      if (sweptAt.plus(SWEEP_INTERVAL).isBefore(time)) {
        sweptAt = time;
        failedRemovals.clear();
        deps.api().objects().retainFor(this::pods);
        sweepDirectories(now.keySet());
      }
    }
  }

  private Optional<PodWorker> worker(String uid) {
    synchronized (workers) {
      return Optional.ofNullable(workers.get(uid));
    }
  }

  /** On a node without pods, a relist can only find orphans, so it need not run often. */
  private void awaitFirstWorker() throws InterruptedException {
    newWorkers.drainPermits();
    synchronized (workers) {
      if (!workers.isEmpty()) {
        return;
      }
    }
    var _ = newWorkers.tryAcquire(EMPTY_RELIST_DELAY.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void wake(String uid) {
    worker(uid).ifPresent(worker -> worker.mailbox().wake());
  }

  private boolean hasWorker(String uid) {
    return worker(uid).isPresent();
  }

  /** Stops and removes, on a separate thread, a pod that is in the runtime but in no source. */
  private void stopOrphan(PodIdentity orphan) {
    if (failedRemovals.contains(orphan.uid()) || !orphans.add(orphan.uid())) {
      return;
    }
    LOG.info(
        "pod={}/{} uid={} event=orphan-stopped", orphan.namespace(), orphan.name(), orphan.uid());
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withNamespace(orphan.namespace())
            .withName(orphan.name())
            .withUid(orphan.uid())
            .endMetadata()
            .withNewSpec()
            .withTerminationGracePeriodSeconds(ORPHAN_GRACE_SECONDS)
            .endSpec()
            .build();
    Thread.ofVirtual()
        .name("orphan-" + orphan.name())
        .start(() -> {
          try {
            PodRuntimeState runs = services.reader().read(orphan.uid());
            long grace =
                services.reader().gracePeriodSeconds(orphan.uid()).orElse(ORPHAN_GRACE_SECONDS);
            services.lifecycle().stopPod(pod, runs, grace, "");
            if (!services.runtime().removeFromRuntime(pod, services.reader().read(orphan.uid()))) {
              failedRemovals.add(orphan.uid());
            }
            removeFiles(orphan.uid());
            deps.logs().podRemoved(orphan.uid());
          } catch (RuntimeException | IOException failure) {
            LOG.atWarn()
                .setCause(KubeletErrorClassifier.filter(failure))
                .log(
                    "pod={}/{} event=orphan-not-removed error={}",
                    orphan.namespace(),
                    orphan.name(),
                    failure.toString());
          } finally {
            orphans.remove(orphan.uid());
          }
        });
  }

  /** Removes the directories and logs of pods that are in neither a source nor the runtime. */
  private void sweepDirectories(Set<PodIdentity> inRuntime) throws IOException {
    Set<String> uids = new LinkedHashSet<>();
    inRuntime.forEach(pod -> uids.add(pod.uid()));
    for (Path directory : DirectoryListing.of(services.paths().pods())) {
      String uid = directory.getFileName().toString();
      if (!uids.contains(uid) && !hasWorker(uid)) {
        removeVolumes(uid);
      }
    }
    for (String uid : deps.logs().store().podsWithDirectory()) {
      if (!uids.contains(uid) && !hasWorker(uid)) {
        deps.logs().podRemoved(uid);
      }
    }
  }

  /** Runs on its own thread, since a CSI driver may be slow. The next sweep retries failures. */
  private void removeVolumes(String uid) {
    if (!orphans.add(uid)) {
      return;
    }
    Thread.ofVirtual()
        .name("volumes-" + uid)
        .start(() -> {
          try {
            removeFiles(uid);
          } catch (RuntimeException | IOException failure) {
            LOG.atWarn()
                .setCause(KubeletErrorClassifier.filter(failure))
                .log("uid={} event=volumes-not-removed error={}", uid, failure.toString());
          } finally {
            orphans.remove(uid);
          }
        });
  }

  /** The pod's directory records its devices, so it stays until they are released. */
  private void removeFiles(String uid) throws IOException {
    try {
      services.runtime().allocators().release(uid);
    } catch (IOException driverDown) {
      services.volumes().release(uid);
      throw driverDown;
    }
    services.volumes().remove(uid);
  }
}
