package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.base.limits.NamespaceBudget;
import kontiki.base.limits.NamespaceBudget.Limits;

/**
 * Limits the memory that tenants' objects use in a process's informers. An object can exceed a
 * megabyte, so a few hundred would fill the heap of a node component. The size above {@link
 * #ORDINARY_BYTES} has a limit per namespace and in total. The rest has only a limit per namespace,
 * so that no tenant can displace the ordinary objects of another. Thread-safe.
 */
public final class ObjectBudget {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** For node components, in parts of the heap. */
  public static final ObjectBudget OF_PROCESS =
      new ObjectBudget(HEAP_BYTES / 3, new Limits(HEAP_BYTES / 8, HEAP_BYTES / 4));

  static final int ORDINARY_BYTES = 64 << 10;

  /** The estimated heap overhead per JSON object and per quote character (two per string). */
  private static final int STRUCT_BYTES = 128;

  private static final int QUOTE_BYTES = 16;

  private final NamespaceBudget ordinary;
  private final NamespaceBudget large;

  ObjectBudget(long ordinaryPerNamespace, Limits largeLimits) {
    ordinary = new NamespaceBudget(new Limits(ordinaryPerNamespace, Long.MAX_VALUE));
    large = new NamespaceBudget(largeLimits);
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
      return admit(key, estimatedBytes(object));
    }

    private synchronized boolean admit(String key, long bytes) {
      List<String> namespace = List.of(Store.namespaceOf(key));
      long old = charges.getOrDefault(key, 0L);
      long ordinaryOld = Math.min(old, ORDINARY_BYTES);
      long ordinaryNew = Math.min(bytes, ORDINARY_BYTES);
      long ordinaryGrowth = ordinaryNew - ordinaryOld;
      if (!change(ordinary, namespace, ordinaryOld, ordinaryNew)) {
        return false;
      }
      if (!change(large, namespace, old - ordinaryOld, bytes - ordinaryNew)) {
        ordinary.release(namespace, ordinaryGrowth);
        return false;
      }
      charges.compute(key, (_, _) -> bytes == 0 ? null : bytes);
      return true;
    }

    private static boolean change(
        NamespaceBudget budget, List<String> namespace, long old, long next) {
      if (next <= old) {
        budget.release(namespace, old - next);
        return true;
      }
      return old == 0 ? budget.tryCharge(namespace, next) : budget.tryExtend(namespace, next - old);
    }

    void release(String key) {
      admit(key, 0);
    }

    synchronized void retainOnly(Set<String> keys) {
      charges.keySet().stream().filter(key -> !keys.contains(key)).toList().forEach(this::release);
    }
  }
}
