package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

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

  private record Charge(String namespace, long bytes) {}

  private final long namespaceLimit;
  private final long totalLimit;
  private final Map<String, Long> byNamespace = new HashMap<>();
  private long total;

  ObjectBudget(long namespaceLimit, long totalLimit) {
    this.namespaceLimit = namespaceLimit;
    this.totalLimit = totalLimit;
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
    private final Map<String, Charge> charges = new HashMap<>();

    /**
     * Charges an object in place of its previous version, or returns false if it does not fit. An
     * object that is already charged may exceed the limits by 25%, so that its status updates and
     * deletion are still seen when the budget is used up.
     */
    boolean admit(HasMetadata object) {
      String key = Store.key(object);
      String namespace = Objects.requireNonNullElse(object.getMetadata().getNamespace(), "");
      long bytes = estimatedBytes(object) - FREE_BYTES;
      synchronized (ObjectBudget.this) {
        Charge old = charges.get(key);
        long growth = bytes - (old == null ? 0 : old.bytes());
        double slack = old == null ? 1 : 1.25;
        if (growth > 0
            && (byNamespace.getOrDefault(namespace, 0L) + growth > namespaceLimit * slack
                || total + growth > totalLimit * slack)) {
          return false;
        }
        release(key);
        if (bytes > 0) {
          charges.put(key, new Charge(namespace, bytes));
          add(namespace, bytes);
        }
        return true;
      }
    }

    void release(String key) {
      synchronized (ObjectBudget.this) {
        Charge charge = charges.remove(key);
        if (charge != null) {
          add(charge.namespace(), -charge.bytes());
        }
      }
    }

    void retainOnly(Set<String> keys) {
      synchronized (ObjectBudget.this) {
        charges.keySet().stream()
            .filter(key -> !keys.contains(key))
            .toList()
            .forEach(this::release);
      }
    }

    private void add(String namespace, long bytes) {
      total += bytes;
      byNamespace.merge(
          namespace, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }
}
