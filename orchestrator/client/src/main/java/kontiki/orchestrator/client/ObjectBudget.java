package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.base.limits.NamespaceBudget;

/**
 * Limits the memory that unusually large objects use in a process's informers, per namespace and in
 * total. An object can exceed a megabyte, so a few hundred would fill the heap of a node component.
 * Only the size above {@link #FREE_BYTES} is charged, so ordinary objects are never rejected.
 * Thread-safe.
 */
public final class ObjectBudget {
  /** For node components: an eighth of the heap per namespace, and a quarter in total. */
  public static final ObjectBudget OF_PROCESS =
      new ObjectBudget(Runtime.getRuntime().maxMemory() / 8, Runtime.getRuntime().maxMemory() / 4);

  static final int FREE_BYTES = 64 << 10;

  /** The estimated heap overhead per JSON object and per quote character (two per string). */
  private static final int STRUCT_BYTES = 128;

  private static final int QUOTE_BYTES = 16;

  private final NamespaceBudget budget;

  ObjectBudget(long namespaceLimit, long totalLimit) {
    budget = new NamespaceBudget(new NamespaceBudget.Limits(namespaceLimit, totalLimit));
  }

  private static long estimatedBytes(HasMetadata object) {
    long bytes = 0;
    for (byte b : Json.write(object)) {
      bytes += b == '{' ? STRUCT_BYTES : b == '"' ? QUOTE_BYTES : 1;
    }
    return bytes;
  }

  /** The charges of one informer. */
  final class Account {
    private final Map<String, Long> charges = new HashMap<>();

    /**
     * Charges an object in place of its previous version, or returns false if it does not fit. An
     * object that is already charged may exceed the limits by 25%, so that its status updates and
     * deletion are still seen when the budget is used up.
     */
    boolean admit(HasMetadata object) {
      String key = Store.key(object);
      return admit(key, Math.max(0, estimatedBytes(object) - FREE_BYTES));
    }

    private synchronized boolean admit(String key, long bytes) {
      List<String> namespace = List.of(Store.namespaceOf(key));
      Long old = charges.get(key);
      long growth = bytes - (old == null ? 0 : old);
      if (growth < 0) {
        budget.release(namespace, -growth);
      } else if (growth > 0
          && !(old == null
              ? budget.tryCharge(namespace, growth)
              : budget.tryExtend(namespace, growth))) {
        return false;
      }
      charges.compute(key, (_, _) -> bytes == 0 ? null : bytes);
      return true;
    }

    void release(String key) {
      admit(key, 0);
    }

    synchronized void retainOnly(Set<String> keys) {
      charges.keySet().stream().filter(key -> !keys.contains(key)).toList().forEach(this::release);
    }
  }
}
