package kontiki.orchestrator.apiserver.limits;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Limit;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Mode;
import kontiki.orchestrator.apiserver.limits.NamespaceWrite.GrowthRule;
import kontiki.orchestrator.apiserver.limits.WriteBudget.Priority;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Checks the writes of one namespace against its limits. An allowed write counts as pending until
 * it is in the watch cache, so concurrent writes through one API server cannot exceed a limit
 * together. Not thread-safe.
 */
final class NamespaceAccount {
  private static final long MAX_RETRY_SECONDS = 60;
  private static final String RAISE =
      ". A cluster administrator can raise it with: kontiki ctl create quota %s -n %s"
          + " --hard=%s=%dKi";

  private record Stored(long revision, ObjectSize growth) {}

  /**
   * The result of checking a write.
   *
   * @param error describes a limit that the write exceeds; null if there is none
   * @param isCharged whether it was charged to the write budget
   */
  record Decision(boolean isAllowed, @Nullable StatusException error, boolean isCharged) {}

  private final WriteBudget budget = new WriteBudget();
  private final Queue<Stored> notCached = new ArrayDeque<>();
  private ObjectSize pending = ObjectSize.NONE;

  /**
   * Checks a write. If it is allowed, the caller must later call {@link #finish}.
   *
   * @param cached the usage at {@code cachedRevision} or later, of Events if the write is to one,
   *     and otherwise of all other objects; only needed if the write grows
   */
  Decision admit(
      NamespaceWrite write,
      NamespaceLimits limits,
      ObjectSize cached,
      long cachedRevision,
      Instant now) {
    while (!notCached.isEmpty() && notCached.element().revision() <= cachedRevision) {
      pending = pending.minus(notCached.remove().growth());
    }
    Decision size = checkSize(write, limits, cached.plus(pending));
    if (!size.isAllowed()) {
      return size;
    }
    Decision rate = checkRate(write, limits, now);
    if (rate.isAllowed()) {
      pending = pending.plus(reservation(write));
    }
    return rate.error() == null ? new Decision(true, size.error(), rate.isCharged()) : rate;
  }

  /** Records the revision at which an allowed write was stored, or 0 if it was not. */
  void finish(NamespaceWrite write, Decision decision, long revision) {
    if (revision > 0) {
      notCached.add(new Stored(revision, reservation(write)));
      return;
    }
    pending = pending.minus(reservation(write));
    if (decision.isCharged()) {
      budget.refund(write.bytes());
    }
  }

  /** What a write frees is not available until the caches have it, because it may fail. */
  private static ObjectSize reservation(NamespaceWrite write) {
    ObjectSize growth = write.growth();
    return new ObjectSize(Math.max(0, growth.memoryBytes()), Math.max(0, growth.storedBytes()), 0);
  }

  private static Decision checkSize(NamespaceWrite write, NamespaceLimits limits, ObjectSize used) {
    ObjectSize growth = write.growth();
    Limit memory = limits.memory();
    boolean byQuota = !memory.isDefault() && write.growthRule() == GrowthRule.UP_TO_LIMIT;
    String message = "";
    if (write.isEvent()) {
      long limitBytes = Math.min(memory.bytes(), limits.stored().bytes()) / 2;
      if (growth.memoryBytes() > 0 && used.memoryBytes() + growth.memoryBytes() > limitBytes) {
        message = tooManyEvents(write, limitBytes);
      }
    } else if (exceeds(write, growth.memoryBytes(), used.memoryBytes(), memory)) {
      message =
          memory.isDefault()
              ? overShare(write, "the control plane's memory", used.memoryBytes(), memory, used)
              : overQuota(memory, growth.memoryBytes(), used.memoryBytes());
    } else if (exceeds(write, growth.storedBytes(), used.storedBytes(), limits.stored())) {
      message = overShare(write, "the datastore", used.storedBytes(), limits.stored(), used);
    }
    Mode mode = byQuota ? Mode.ENFORCE : limits.mode();
    return message.isEmpty() || mode == Mode.OFF
        ? new Decision(true, null, false)
        : new Decision(mode == Mode.WARN, write.call().forbidden(message), false);
  }

  private static boolean exceeds(NamespaceWrite write, long growth, long used, Limit limit) {
    return growth > 0
        && switch (write.growthRule()) {
          case UP_TO_LIMIT -> used + growth > limit.bytes();
          case UP_TO_RESERVE -> used + growth > limit.bytes() + limit.reserveBytes();
          case UNLIMITED -> false;
        };
  }

  private static String tooManyEvents(NamespaceWrite write, long limitBytes) {
    String namespace = write.call().namespace();
    return "the events of namespace %s would exceed %dKi, half of its limit for other objects"
            .formatted(namespace, limitBytes / 1024)
        + RAISE.formatted(
            "object-memory", namespace, NamespaceLimits.MEMORY, 4 * limitBytes / 1024);
  }

  private static String overQuota(Limit limit, long growth, long used) {
    return "exceeded quota: %1$s, requested: %2$s=%3$dKi, used: %2$s=%4$dKi, limited: %2$s=%5$s"
        .formatted(
            limit.quota(),
            NamespaceLimits.MEMORY,
            Math.ceilDiv(growth, 1024),
            used / 1024,
            Quantity.ofBytes(limit.bytes()));
  }

  private static String overShare(
      NamespaceWrite write, String what, long usedBytes, Limit limit, ObjectSize used) {
    String namespace = write.call().namespace();
    long suggested = 2 * used.plus(write.growth()).memoryBytes();
    return "namespace %s would exceed its default share of %s: it uses %dKi of %dKi"
            .formatted(namespace, what, usedBytes / 1024, limit.bytes() / 1024)
        + RAISE.formatted("object-memory", namespace, NamespaceLimits.MEMORY, suggested / 1024);
  }

  private Decision checkRate(NamespaceWrite write, NamespaceLimits limits, Instant now) {
    Limit limit = limits.writeRate();
    Mode mode = limit.isDefault() ? limits.mode() : Mode.ENFORCE;
    Priority priority = write.priority();
    if (priority == null || mode == Mode.OFF) {
      return new Decision(true, null, false);
    }
    long waitSeconds = budget.tryTake(write.bytes(), priority, limit.bytes(), now);
    if (waitSeconds == 0) {
      return new Decision(true, null, true);
    }
    String namespace = write.call().namespace();
    String resource = NamespaceLimits.WRITE_RATE;
    String message =
        limit.isDefault()
            ? "namespace %s writes more than its default share of %dKi per second"
                    .formatted(namespace, limit.bytes() / 1024)
                + RAISE.formatted("write-rate", namespace, resource, 4 * limit.bytes() / 1024)
            : "namespace %s writes more than its quota %s allows: %s=%s"
                .formatted(namespace, limit.quota(), resource, Quantity.ofBytes(limit.bytes()));
    // A controller's worker serves all namespaces, so it must requeue the object instead of
    // waiting.
    long retrySeconds = write.isByController() ? 0 : Math.min(waitSeconds, MAX_RETRY_SECONDS);
    return new Decision(mode == Mode.WARN, ApiErrors.tooManyRequests(message, retrySeconds), false);
  }
}
