package kontiki.orchestrator.apiserver.cache;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The size of one resource's objects in each namespace. One thread writes, and any may read. */
final class UsageByNamespace {
  private final Map<String, ObjectSize> sizes = new ConcurrentHashMap<>();
  private final AtomicLong heapBytes = new AtomicLong();

  UsageByNamespace(Collection<CachedObject> objects) {
    objects.forEach(object -> replace(null, object));
  }

  ObjectSize of(String namespace) {
    return sizes.getOrDefault(namespace, ObjectSize.NONE);
  }

  /** Returns the {@link ObjectSize#heapBytes} of all objects, including cluster-scoped ones. */
  long heapBytes() {
    return heapBytes.get();
  }

  /** Records a change of one object. Null stands for an absent one. */
  void replace(@Nullable CachedObject before, @Nullable CachedObject after) {
    CachedObject either = after == null ? before : after;
    if (either == null) {
      return;
    }
    String namespace = either.namespace();
    ObjectSize growth = sizeOf(after).minus(sizeOf(before));
    heapBytes.addAndGet(growth.heapBytes());
    ObjectSize total = of(namespace).plus(growth);
    if (total.equals(ObjectSize.NONE)) {
      sizes.remove(namespace);
    } else {
      sizes.put(namespace, total);
    }
  }

  private static ObjectSize sizeOf(@Nullable CachedObject object) {
    return object == null ? ObjectSize.NONE : object.estimatedSize();
  }
}
