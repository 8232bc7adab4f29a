package kontiki.orchestrator.apiserver.cache;

import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of one resource whose values cannot be read. One thread writes, and any may read. */
public final class UnreadableValues {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadableValues.class);

  private final String prefix;
  private final ConcurrentSkipListMap<String, UnreadableValue> byKey =
      new ConcurrentSkipListMap<>();

  UnreadableValues(String prefix, List<UnreadableValue> values) {
    this.prefix = prefix;
    values.forEach(this::add);
  }

  /** Logs the first of some values of one resource, which may be thousands. */
  static void log(List<UnreadableValue> values) {
    if (!values.isEmpty()) {
      UnreadableValue first = values.getFirst();
      LOG.warn(
          "event=unreadable-objects count={} key={} cause={}",
          values.size(),
          first.key(),
          first.reason());
    }
  }

  void add(UnreadableValue value) {
    byKey.put(value.key(), value);
  }

  /** Returns whether the key's value was unreadable. */
  boolean remove(String key) {
    return byKey.remove(key) != null;
  }

  public boolean isEmpty() {
    return byKey.isEmpty();
  }

  public @Nullable UnreadableValue get(String key) {
    return byKey.get(key);
  }

  /** Returns those in one namespace, given with a trailing '/', or in all if it is empty. */
  public List<UnreadableValue> under(String keySuffix) {
    if (byKey.isEmpty()) {
      return List.of();
    }
    String from = prefix + keySuffix;
    return List.copyOf(byKey.subMap(from, from + Character.MAX_VALUE).values());
  }
}
