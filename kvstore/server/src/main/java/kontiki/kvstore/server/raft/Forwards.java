package kontiki.kvstore.server.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kontiki.kvstore.mvcc.Entry;

/**
 * Remembers the entries that other members have forwarded, so that an entry resent after a lost
 * response is not appended twice. Retries are always safe, because an entry is bound to one term
 * and that term's leader has tracked entries since its election. Thread-safe.
 */
final class Forwards {
  /** Far more than a member has in flight at once. Older entries are rejected, never appended. */
  static final int REMEMBERED = 256;

  private final Map<Long, Window> members = new HashMap<>();

  private static final class Window {
    private final TreeMap<Long, CompletableFuture<Fate>> fates = new TreeMap<>();
    private long term;
    private long forgotten = Long.MIN_VALUE;
  }

  /**
   * Appends the entry and returns the result. For a duplicate, returns the result of the first
   * attempt.
   */
  CompletableFuture<Fate> accept(Entry.Origin origin, Supplier<CompletableFuture<Fate>> append) {
    CompletableFuture<Fate> fate = new CompletableFuture<>();
    synchronized (this) {
      Window window = members.computeIfAbsent(origin.member(), _ -> new Window());
      if (origin.term() != window.term) {
        window.fates.clear();
        window.term = origin.term();
        window.forgotten = Long.MIN_VALUE;
      }
      if (origin.sequence() <= window.forgotten) {
        return CompletableFuture.completedFuture(Fate.UNKNOWN);
      }
      CompletableFuture<Fate> known = window.fates.putIfAbsent(origin.sequence(), fate);
      if (known != null) {
        return known;
      }
      if (window.fates.size() > REMEMBERED) {
        window.forgotten = window.fates.pollFirstEntry().getKey();
      }
    }
    var unused =
        append
            .get()
            .whenComplete(
                (result, failure) -> fate.complete(failure == null ? result : Fate.UNKNOWN));
    return fate;
  }
}
