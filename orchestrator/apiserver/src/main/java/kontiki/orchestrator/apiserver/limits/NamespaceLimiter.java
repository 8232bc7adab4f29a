package kontiki.orchestrator.apiserver.limits;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.limits.NamespaceAccount.Decision;
import kontiki.orchestrator.apiserver.limits.NamespaceLimitSource.Version;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Limit;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Mode;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.Storage.WriteResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the size of each namespace's objects and the rate of its writes, so that no namespace
 * fills the heap or the datastore, and the size of all objects together. Thread-safe: a namespace's
 * lock is taken before those of the watch caches.
 */
public final class NamespaceLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceLimiter.class);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);
  private static final int MAX_NAMESPACES_IN_METRICS = 1_000;
  private static final String METRIC = "kontiki_apiserver_namespace_";

  private final NamespaceLimitSource source;
  private final WatchCacheUpdater feed;
  private final ObjectMemoryAccount allObjects;
  private final InstantSource clock;
  private final Map<String, State> states = new ConcurrentHashMap<>();

  private record VersionedLimits(Version version, NamespaceLimits limits) {}

  /** The account is guarded by its own lock. */
  private static final class State {
    final NamespaceAccount account = new NamespaceAccount();
    volatile @Nullable VersionedLimits limits;
    volatile Instant lastExceeded = Instant.EPOCH;
    volatile Instant lastLogged = Instant.EPOCH;
  }

  /** The permission for one write. Used by one thread, which must close it. */
  public static final class Permit implements AutoCloseable {
    private final LongConsumer finish;
    private long revision;

    private Permit(LongConsumer finish) {
      this.finish = finish;
    }

    /** Records the datastore's result. Without this call, nothing counts as written. */
    public WriteResult record(WriteResult result) {
      revision = result instanceof WriteResult.Written written ? written.revision() : 0;
      return result;
    }

    @Override
    public void close() {
      finish.accept(revision);
    }
  }

  public NamespaceLimiter(
      NamespaceLimitSource source,
      WatchCacheUpdater feed,
      MemoryBudget budget,
      InstantSource clock) {
    this.allObjects = new ObjectMemoryAccount(budget, feed);
    this.source = source;
    this.feed = feed;
    this.clock = clock;
  }

  /** Admits a new object, or throws StatusException with the code 403, 429 or 507. */
  public Permit admitCreate(ResourceCall call, JsonObject object) {
    return admit(NamespaceWrite.of(call, StorageCodec.encode(object), null, false));
  }

  /** Admits an update, or throws StatusException with the code 403, 429 or 507. */
  public Permit admitUpdate(ResourceCall call, byte[] value, byte[] old, boolean isBeingDeleted) {
    return admit(NamespaceWrite.of(call, value, old, isBeingDeleted));
  }

  /**
   * Admits a delete request that rewrites its object. Only for an object that is already being
   * deleted can it throw StatusException, with the code 429: such requests can be repeated forever.
   */
  public Permit admitDeletionMark(ResourceCall call, byte[] value, boolean isBeingDeleted) {
    return isBeingDeleted
        ? admit(NamespaceWrite.ofRepeatedDeletion(call, value))
        : new Permit(_ -> {});
  }

  private Permit admit(NamespaceWrite write) {
    LongConsumer finishInNamespace =
        write.call().type().namespaced() ? admitToNamespace(write) : _ -> {};
    try {
      allObjects.admit(write);
    } catch (StatusException e) {
      finishInNamespace.accept(0);
      throw e;
    }
    return new Permit(finishInNamespace.andThen(revision -> allObjects.finish(write, revision)));
  }

  /** Returns the action that takes the revision of the write, or 0 if it was not stored. */
  private LongConsumer admitToNamespace(NamespaceWrite write) {
    ResourceCall call = write.call();
    String namespace = call.namespace();
    State state = stateOf(namespace);
    NamespaceLimits limits = limitsOf(namespace, state);
    boolean grows = write.growth().memoryBytes() > 0 || write.growth().storedBytes() > 0;
    Decision decision;
    synchronized (state.account) {
      long revision = feed.revision(); // first, so that no write is missed by both
      ObjectSize usage = grows ? usage(namespace, write.isEvent()) : ObjectSize.NONE;
      Instant now = MonotonicClock.of(clock).instant();
      decision = state.account.admit(write, limits, usage, revision, now);
    }
    StatusException error = decision.error();
    if (error != null) {
      recordExceeded(state, error, decision.isAllowed());
      if (!decision.isAllowed()) {
        throw error;
      }
      if (!write.isByController()) {
        call.warn("not enforced in this namespace: " + error.text());
      }
    }
    return revision -> {
      synchronized (state.account) {
        state.account.finish(write, decision, revision);
      }
    };
  }

  /** Events have a limit of their own, so that those of an outage cannot block new pods. */
  private ObjectSize usage(String namespace, boolean ofEvents) {
    return ofEvents ? feed.eventUsage(namespace) : feed.usage(namespace);
  }

  private State stateOf(String namespace) {
    State known = states.get(namespace);
    if (known != null) {
      return known;
    }
    if (states.size() > 2 * source.namespaces().size()) {
      states.keySet().removeIf(name -> source.namespaces().getByName(name) == null);
    }
    return states.computeIfAbsent(namespace, _ -> new State());
  }

  private NamespaceLimits limitsOf(String namespace, State state) {
    Version version = source.version();
    VersionedLimits known = state.limits;
    if (known == null || !known.version().equals(version)) {
      known = new VersionedLimits(version, source.limitsOf(namespace));
      state.limits = known;
    }
    return known.limits();
  }

  private void recordExceeded(State state, StatusException error, boolean isAllowed) {
    Instant now = clock.instant();
    state.lastExceeded = now;
    if (Duration.between(state.lastLogged, now).abs().compareTo(LOG_INTERVAL) > 0) {
      state.lastLogged = now;
      LOG.warn("a namespace exceeds a limit refused={} cause={}", !isAllowed, error.text());
    }
  }

  private record Report(String namespace, Instant lastExceeded, ObjectSize usage) {}

  /** Reports the namespaces that last exceeded a limit, and then the largest. */
  public void writeMetrics(MetricsWriter out) {
    allObjects.writeMetrics(out);
    source.namespaces().all().stream()
        .map(CachedObject::name)
        .map(name -> new Report(name, stateOf(name).lastExceeded, feed.usage(name)))
        .sorted(
            Comparator.comparing(Report::lastExceeded)
                .thenComparingLong(report -> report.usage().memoryBytes())
                .reversed())
        .limit(MAX_NAMESPACES_IN_METRICS)
        .forEach(report -> write(out, report));
  }

  private void write(MetricsWriter out, Report report) {
    String name = report.namespace();
    Family used = out.gauge(METRIC + "usage_bytes", "The size of a namespace's objects.");
    used.sample(report.usage().memoryBytes(), "namespace", name, "resource", "memory");
    used.sample(report.usage().storedBytes(), "namespace", name, "resource", "datastore");
    NamespaceLimits limits = limitsOf(name, stateOf(name));
    Family allowed = out.gauge(METRIC + "limit_bytes", "A namespace's quota or default share.");
    Map.of("memory", limits.memory(), "datastore", limits.stored(), "writes", limits.writeRate())
        .forEach((resource, limit) -> {
          if (applies(limit, limits.mode())) {
            allowed.sample(limit.bytes(), "namespace", name, "resource", resource);
          }
        });
    if (report.lastExceeded().isAfter(Instant.EPOCH)) {
      out.gauge(
              METRIC + "limit_exceeded_timestamp_seconds",
              "When a write last exceeded a limit of its namespace, whether or not it was refused.")
          .sample(report.lastExceeded().getEpochSecond(), "namespace", name);
    }
  }

  private static boolean applies(Limit limit, Mode mode) {
    return limit.bytes() < NamespaceLimits.MAX_BYTES && (mode != Mode.OFF || !limit.isDefault());
  }
}
