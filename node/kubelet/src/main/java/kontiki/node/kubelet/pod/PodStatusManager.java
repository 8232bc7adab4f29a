package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.node.kubelet.plan.PodStatusGenerator;
import kontiki.node.kubelet.plan.TerminatedContainers;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes pod statuses to the API server. Each pod has at most one writer thread, which sends the
 * latest status until it is stored, so an older status never replaces a newer one. At most {@link
 * #MAX_CONCURRENT_WRITES} requests run concurrently, and a pod waiting to retry does not block
 * other pods. Thread-safe.
 */
public final class PodStatusManager implements PodStatusSink, AutoCloseable {
  static final int MAX_CONCURRENT_WRITES = 4;

  /** After this many consecutive rejections, a pod's deletion no longer waits for its status. */
  private static final int MAX_REJECTIONS = 4;

  /** After this many conflicts, a frequently updated pod yields to other pods. */
  private static final int MAX_CONFLICTS = 5;

  /** Status codes for which a retry of the same status would be rejected again. */
  private static final Set<Integer> INVALID = Set.of(400, 413, 422);

  /** Status codes that are unrelated to the pod status; 0 means no response. */
  private static final Set<Integer> UNAVAILABLE = Set.of(0, 401, 429, 502, 503, 504);

  /** Doubles with each rejection, up to {@link #MAX_REJECTIONS} times. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(PodStatusManager.class);

  private final ApiClient client;
  private final PodEventSink events;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final Semaphore writePermits = new Semaphore(MAX_CONCURRENT_WRITES, true);
  private volatile boolean closed;

  /** One pod's state; guarded by itself. */
  private static final class Entry {
    /** The latest version seen, from the pod's source or from the response to a write. */
    private Pod pod;

    private @Nullable PodStatus desired;

    /** The status known to be in the API server; null during a write and after a failed one. */
    private @Nullable PodStatus stored;

    private boolean deletePending;

    /** Whether anything changed since the last attempt began. */
    private boolean changed;

    private int rejections;
    private @Nullable Thread writer;
    private @Nullable Runnable onSettled;

    Entry(Pod pod) {
      this.pod = pod;
    }

    private boolean isWritten() {
      return desired == null || desired.equals(stored);
    }

    private boolean settled() {
      return isWritten() || rejections >= MAX_REJECTIONS;
    }
  }

  public PodStatusManager(ApiClient client, PodEventSink events) {
    this.client = client;
    this.events = events;
  }

  @Override
  public void report(Pod pod, PodStatus status) {
    change(
        pod,
        entry -> {
          if (entry.desired == null && status.equals(pod.getStatus())) {
            entry.stored = status;
          }
          entry.changed |= !status.equals(entry.desired);
          entry.desired = status;
          // The node lifecycle controller marks the pods of an unreachable node as not ready.
          if (version(pod) > version(entry.pod) && isReady(pod.getStatus()) != isReady(status)) {
            entry.stored = null;
          }
        });
  }

  @Override
  public void finished(Pod pod) {
    change(
        pod,
        entry -> {
          entry.changed |= !entry.deletePending;
          entry.deletePending = true;
        });
  }

  @Override
  public boolean settled(String uid) {
    Entry entry = entries.get(uid);
    if (entry == null) {
      return true;
    }
    synchronized (entry) {
      return entry.settled();
    }
  }

  @Override
  public boolean settledOrNotify(String uid, Runnable onSettled) {
    Entry entry = entries.get(uid);
    if (entry == null) {
      return true;
    }
    synchronized (entry) {
      entry.onSettled = entry.settled() ? null : onSettled;
      return entry.settled();
    }
  }

  private static void notifyIfSettled(Entry entry) {
    Runnable callback;
    synchronized (entry) {
      if (entry.onSettled == null || !entry.settled()) {
        return;
      }
      callback = entry.onSettled;
      entry.onSettled = null;
    }
    callback.run();
  }

  @Override
  public void forget(String uid) {
    Entry entry = entries.remove(uid);
    if (entry != null) {
      synchronized (entry) {
        entry.desired = null;
        entry.deletePending = false;
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    for (Entry entry : entries.values()) {
      synchronized (entry) {
        if (entry.writer != null) {
          entry.writer.interrupt();
        }
      }
    }
  }

  private void change(Pod pod, Consumer<Entry> change) {
    Entry entry = entries.computeIfAbsent(pod.getMetadata().getUid(), _ -> new Entry(pod));
    synchronized (entry) {
      change.accept(entry);
      entry.pod = newer(entry.pod, pod);
      entry.notifyAll();
      if (!closed && entry.writer == null && (!entry.isWritten() || entry.deletePending)) {
        entry.writer =
            Thread.ofVirtual()
                .name("status-" + pod.getMetadata().getName())
                .start(() -> writeUntilDone(entry));
      }
    }
  }

  private void writeUntilDone(Entry entry) {
    try {
      while (hasWork(entry)) {
        writePermits.acquire();
        boolean succeeded;
        try {
          succeeded = writeStatus(entry, take(entry));
          succeeded &= deleteIfFinished(entry);
        } finally {
          writePermits.release();
        }
        notifyIfSettled(entry);
        if (!succeeded) {
          backOff(entry);
        }
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether work remains. If not, atomically unregisters this thread as the writer. */
  private static boolean hasWork(Entry entry) {
    synchronized (entry) {
      if (entry.isWritten() && !entry.deletePending) {
        entry.writer = null;
      }
      return entry.writer != null;
    }
  }

  /** A pending write. The status is null if it is already stored. */
  private record Work(Pod pod, @Nullable PodStatus status) {}

  private static Work take(Entry entry) {
    synchronized (entry) {
      entry.changed = false;
      if (entry.isWritten()) {
        return new Work(entry.pod, null);
      }
      entry.stored = null;
      return new Work(entry.pod, entry.desired);
    }
  }

  /** Waits before a retry. After a rejection, a new status or the pod's deletion ends the wait. */
  private static void backOff(Entry entry) throws InterruptedException {
    synchronized (entry) {
      long deadline = System.nanoTime() + (RETRY_DELAY.toNanos() << entry.rejections);
      while (deadline - System.nanoTime() > 0 && !(entry.changed && entry.rejections > 0)) {
        TimeUnit.NANOSECONDS.timedWait(entry, deadline - System.nanoTime());
      }
    }
  }

  private boolean writeStatus(Entry entry, Work work) {
    if (work.status == null) {
      return true;
    }
    try {
      Optional<Pod> updated = put(work.pod, work.status);
      synchronized (entry) {
        entry.stored = work.status;
        entry.rejections = 0;
        entry.pod = newer(entry.pod, updated.orElse(entry.pod));
      }
      return true;
    } catch (RuntimeException failure) {
      int code = failure instanceof ApiException apiError ? apiError.code() : 500;
      LOG.atWarn()
          .setCause(KubeletErrorClassifier.filter(failure))
          .log(
              "pod={} event=status-not-sent code={} error={}",
              Store.key(work.pod),
              code,
              failure.getMessage());
      if (!UNAVAILABLE.contains(code)) {
        events.warning(
            work.pod,
            null,
            "FailedStatusUpdate",
            "The API server rejected the pod's status: " + failure.getMessage());
        synchronized (entry) {
          entry.rejections =
              INVALID.contains(code)
                  ? MAX_REJECTIONS
                  : Math.min(entry.rejections + 1, MAX_REJECTIONS);
        }
      }
      return false;
    }
  }

  private boolean deleteIfFinished(Entry entry) {
    Pod pod;
    synchronized (entry) {
      if (!entry.deletePending || !entry.settled()) {
        return true;
      }
      pod = entry.pod;
    }
    try {
      delete(pod.getMetadata().getUid(), pod);
      synchronized (entry) {
        entry.deletePending = false;
      }
      return true;
    } catch (RuntimeException failure) {
      LOG.atWarn()
          .setCause(KubeletErrorClassifier.filter(failure))
          .log("pod={} event=not-deleted error={}", Store.key(pod), failure.getMessage());
      return false;
    }
  }

  private static boolean isReady(@Nullable PodStatus status) {
    return status != null
        && status.getConditions().stream()
            .anyMatch(one -> "Ready".equals(one.getType()) && "True".equals(one.getStatus()));
  }

  /** Returns the pod with the higher resource version. */
  private static Pod newer(Pod known, Pod other) {
    return version(known) > version(other) ? known : other;
  }

  private static long version(Pod pod) {
    String version = pod.getMetadata().getResourceVersion();
    return version != null && version.matches("\\d{1,18}") ? Long.parseLong(version) : -1;
  }

  /** Keeps the resource claim statuses, which other components own and a node may not change. */
  private static PodStatus withClaimsOf(Pod pod, PodStatus own) {
    PodStatus known = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    return new PodStatusBuilder(own)
        .withResourceClaimStatuses(known.getResourceClaimStatuses())
        .withExtendedResourceClaimStatus(known.getExtendedResourceClaimStatus())
        .withNodeAllocatableResourceClaimStatuses(known.getNodeAllocatableResourceClaimStatuses())
        .build();
  }

  /** Writes the status. Returns empty if the pod no longer exists. */
  private Optional<Pod> put(Pod pod, PodStatus status) {
    String uid = pod.getMetadata().getUid();
    Resource<Pod> pods = client.resource(Pod.class).inNamespace(pod.getMetadata().getNamespace());
    Pod base = pod;
    for (int conflicts = 0; ; conflicts++) {
      List<PodCondition> known =
          base.getStatus() == null ? List.of() : base.getStatus().getConditions();
      try {
        return Optional.of(
            pods.updateStatus(
                new PodBuilder(base)
                    .withStatus(
                        withClaimsOf(
                            base,
                            TerminatedContainers.keep(
                                base, PodStatusGenerator.withExternalConditions(status, known))))
                    .build()));
      } catch (ApiException apiError) {
        if (apiError.isNotFound()) {
          return Optional.empty();
        }
        if (!apiError.isConflict() || conflicts == MAX_CONFLICTS) {
          throw apiError;
        }
        Optional<Pod> fresh = pods.find(pod.getMetadata().getName());
        if (fresh.isEmpty() || !uid.equals(fresh.get().getMetadata().getUid())) {
          return Optional.empty();
        }
        base = fresh.get();
      }
    }
  }

  private void delete(String uid, Pod pod) {
    try {
      client
          .resource(Pod.class)
          .inNamespace(pod.getMetadata().getNamespace())
          .deleteIfPresent(pod.getMetadata().getName(), DeleteOptions.force(uid));
    } catch (ApiException apiError) {
      // A conflict means that another pod now has this name, so this one is already deleted.
      if (!apiError.isConflict()) {
        throw apiError;
      }
    }
  }
}
