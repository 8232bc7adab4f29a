package kontiki.orchestrator.apiserver.limits;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The limits of one namespace: those of its ResourceQuotas, or else its default share.
 *
 * @param mode applies to the defaults and to the reserve; a quota is always enforced
 * @param memory for the estimated memory of all objects
 * @param stored for the JSON of all objects; a quota on memory lifts it
 * @param writeRate for the bytes written each second
 */
public record NamespaceLimits(Mode mode, Limit memory, Limit stored, Limit writeRate) {
  /** On a Namespace, sets its mode. On kube-system, sets the mode of all others without one. */
  public static final String ANNOTATION = "kontiki.io/namespace-limits";

  public static final String ENFORCE = "enforce";
  static final String MEMORY = "kontiki.io/object-memory";
  static final String WRITE_RATE = "kontiki.io/write-bytes-per-second";

  /** As good as no limit, but small enough for arithmetic. */
  static final long MAX_BYTES = 1L << 50;

  /** Decoded copies, the reserve and the watch history can take several times the estimate. */
  private static final int HEAP_DIVISOR = 8;

  private static final int DATASTORE_DIVISOR = 4;

  /** At the default rate, the watch history of a resource, 1/32 of the heap, lasts for a minute. */
  private static final int SECONDS_TO_FILL = 2048;

  /** What happens to a write beyond a default limit. */
  enum Mode {
    ENFORCE,
    WARN,
    OFF;

    /** Returns the mode of an annotation, or the fallback if it is empty or invalid. */
    static Mode parse(String annotation, Mode fallback) {
      return switch (annotation) {
        case NamespaceLimits.ENFORCE -> ENFORCE;
        case "warn" -> WARN;
        case "off" -> OFF;
        default -> fallback;
      };
    }
  }

  /**
   * One limit.
   *
   * @param reserveBytes by how much the writes that keep workloads running may exceed it
   * @param quota the ResourceQuota that sets it; empty for a default
   */
  record Limit(long bytes, long reserveBytes, String quota) {
    private static Limit ofDefault(long bytes) {
      return new Limit(Math.min(bytes, MAX_BYTES), bytes / 2, "");
    }

    boolean isDefault() {
      return quota.isEmpty();
    }

    /** Returns the lowest limit that a quota sets for the resource, or this one if none does. */
    private Limit replacedBy(List<JsonObject> quotas, String resource) {
      Limit lowest = this;
      for (JsonObject each : quotas) {
        Object hard = each.at("spec", "hard", resource);
        if (hard != null) {
          Quantity amount = Quantity.ofTree(hard);
          long limit = amount.compareTo(Quantity.of(MAX_BYTES)) < 0 ? amount.units() : MAX_BYTES;
          if (lowest.isDefault() || limit < lowest.bytes) {
            lowest = new Limit(limit, reserveBytes, each.stringOrEmpty("metadata", "name"));
          }
        }
      }
      return lowest;
    }
  }

  /** The sizes of which a namespace gets a share. */
  public record Capacity(long heapBytes, long datastoreBytes) {}

  static NamespaceLimits of(Mode mode, Capacity capacity, List<JsonObject> quotas) {
    Limit memory = Limit.ofDefault(capacity.heapBytes() / HEAP_DIVISOR).replacedBy(quotas, MEMORY);
    long stored = memory.isDefault() ? capacity.datastoreBytes() / DATASTORE_DIVISOR : MAX_BYTES;
    long rate = Math.min(capacity.heapBytes(), capacity.datastoreBytes()) / SECONDS_TO_FILL;
    return new NamespaceLimits(
        mode,
        memory,
        Limit.ofDefault(stored),
        Limit.ofDefault(rate).replacedBy(quotas, WRITE_RATE));
  }
}
