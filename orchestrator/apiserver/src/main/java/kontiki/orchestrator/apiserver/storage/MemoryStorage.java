package kontiki.orchestrator.apiserver.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory storage for tests and for the JUnit extension. It keeps all versions since the last
 * compaction, ignores TTLs, and notifies watchers on the writer's thread. Thread-safe.
 */
public final class MemoryStorage implements Storage {
  private final TreeMap<String, Entry> latest = new TreeMap<>();
  private final TreeMap<Long, Write> log = new TreeMap<>();
  private final List<MemoryWatch> watches = new ArrayList<>();
  private long revision = 1;
  private long compacted;

  /** A change, and the entry that it replaced, which is null if it created the key. */
  private record Write(Event event, @Nullable Entry previous) {}

  private final class MemoryWatch implements Watch {
    private final String prefix;
    private final Listener listener;

    MemoryWatch(String prefix, Listener listener) {
      this.prefix = prefix;
      this.listener = listener;
    }

    void deliver(Event event) {
      if (event.key().startsWith(prefix)) {
        listener.changed(List.of(event), event.revision());
      }
    }

    @Override
    public void close() {
      synchronized (MemoryStorage.this) {
        watches.remove(this);
      }
    }
  }

  /** Returns the entries with a prefix as they were at a revision, by undoing later writes. */
  private TreeMap<String, Entry> stateAt(long at, String prefix) {
    TreeMap<String, Entry> state =
        new TreeMap<>(latest.subMap(prefix, prefix + Character.MAX_VALUE));
    for (Write write : log.tailMap(at, false).descendingMap().values()) {
      String key = write.event().key();
      if (key.startsWith(prefix)) {
        state.compute(key, (_, _) -> write.previous());
      }
    }
    return state;
  }

  private WriteResult write(String key, byte @Nullable [] value, long expected) {
    Entry current = latest.get(key);
    if ((current == null ? 0 : current.revision()) != expected) {
      return new WriteResult.Conflict(current);
    }
    revision++;
    long created = current == null ? revision : current.createRevision();
    Event event = new Event(key, value, revision, created);
    log.put(revision, new Write(event, current));
    latest.compute(key, (_, _) -> value == null ? null : new Entry(key, value, revision, created));
    List.copyOf(watches).forEach(watch -> watch.deliver(event));
    return new WriteResult.Written(revision);
  }

  @Override
  public synchronized WriteResult create(String key, byte[] value, int ttlSeconds) {
    return write(key, value, 0);
  }

  @Override
  public synchronized WriteResult replace(
      String key, byte[] value, long expectedRevision, int ttlSeconds) {
    return write(key, value, expectedRevision);
  }

  @Override
  public synchronized WriteResult delete(String key, long expectedRevision) {
    return write(key, null, expectedRevision);
  }

  @Override
  public synchronized GetResult get(String key) {
    return new GetResult(latest.get(key), revision);
  }

  @Override
  public synchronized Page list(String prefix, String startAfter, String last, int limit, long at) {
    if (at > revision) {
      throw new FutureRevisionException(at);
    }
    if (at != 0 && at < compacted) {
      throw new RevisionCompactedException(at);
    }
    long readAt = at == 0 ? revision : at;
    List<Entry> all =
        stateAt(readAt, prefix)
            .tailMap(startAfter.isEmpty() ? prefix : startAfter, startAfter.isEmpty())
            .values()
            .stream()
            .filter(entry -> last.isEmpty() || entry.key().compareTo(last) <= 0)
            .toList();
    List<Entry> page = limit == 0 || all.size() <= limit ? all : all.subList(0, limit);
    return new Page(List.copyOf(page), readAt, all.size() - page.size());
  }

  @Override
  public synchronized long currentRevision() {
    return revision;
  }

  @Override
  public synchronized Watch watch(String prefix, long afterRevision, Listener listener) {
    Objects.requireNonNull(listener);
    MemoryWatch watch = new MemoryWatch(prefix, listener);
    if (afterRevision + 1 < compacted) {
      listener.ended(new WatchEnd.Compacted(compacted));
      return watch;
    }
    List.copyOf(log.tailMap(afterRevision, false).values())
        .forEach(write -> watch.deliver(write.event()));
    watches.add(watch);
    return watch;
  }

  @Override
  public synchronized void compact(long at) {
    compacted = Math.max(compacted, at);
    log.headMap(compacted).clear();
  }

  @Override
  public synchronized void close() {
    watches.clear();
  }
}
