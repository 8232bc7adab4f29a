package kontiki.orchestrator.apiserver.storage;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A revisioned key-value store of opaque bytes: the subset of etcd that the API server needs.
 *
 * <p>Every write is a compare-and-set on the key's modification revision. Revisions are positive
 * and increase with every write to any key. {@link #get}, and {@link #list} at revision 0, are
 * linearizable. Neither side modifies byte arrays that were passed or returned. Methods block the
 * calling (virtual) thread and are thread-safe.
 *
 * @throws StorageException from every method, if the datastore request fails
 */
public interface Storage extends AutoCloseable {
  /** About how much a {@link #list} with a limit reads at most. */
  int MAX_READ_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 512, 2 << 20, 64 << 20);

  /** The key has no TTL and stays until it is deleted. */
  int NO_TTL = 0;

  /** The page size that {@link #scan} uses when it reads in pages. */
  int SCAN_PAGE = 2_000;

  /**
   * One stored value, the revision of its last write, and the revision that created its key.
   *
   * @param readError why the value cannot be decrypted, in which case it is empty. Only reads of
   *     several keys return such an entry, so that one value does not hide the others.
   */
  record Entry(
      String key,
      byte[] value,
      long revision,
      long createRevision,
      @Nullable UndecodableValueException readError) {
    public Entry(String key, byte[] value, long revision, long createRevision) {
      this(key, value, revision, createRevision, null);
    }

    /** Creates the first version of a key. */
    public Entry(String key, byte[] value, long revision) {
      this(key, value, revision, revision);
    }

    public boolean hasRevisionOf(@Nullable Entry other) {
      return other != null && other.revision == revision;
    }
  }

  /** The entry, which is null if the key does not exist, and the datastore's revision. */
  record GetResult(@Nullable Entry entry, long storeRevision) {}

  /**
   * One page of a range, in key order.
   *
   * @param revision the revision at which the range was read
   * @param remaining the number of keys in the range after the last entry
   */
  record Page(List<Entry> entries, long revision, long remaining) {}

  /**
   * The size of one datastore member.
   *
   * @param sizeBytes what counts against the quota
   * @param inUseBytes the size without free space; only an estimate in Kontiki's datastore
   * @param quotaBytes not positive if there is no quota, or if it is not reported, as by etcd 3.4
   */
  record Usage(long memberId, long sizeBytes, long inUseBytes, long quotaBytes) {}

  /** The result of a compare-and-set. */
  sealed interface WriteResult {
    /** The write succeeded at this revision. */
    record Written(long revision) implements WriteResult {}

    /** The key was not at the expected revision. The entry is null if the key does not exist. */
    record Conflict(@Nullable Entry current) implements WriteResult {}
  }

  /**
   * A change to one key. A deletion has no value, and its createRevision has no meaning.
   *
   * @param readError as in {@link Entry}
   */
  record Event(
      String key,
      byte @Nullable [] value,
      long revision,
      long createRevision,
      @Nullable UndecodableValueException readError) {
    public Event(String key, byte @Nullable [] value, long revision, long createRevision) {
      this(key, value, revision, createRevision, null);
    }

    /** Creates the event of a creation or deletion. */
    public Event(String key, byte @Nullable [] value, long revision) {
      this(key, value, revision, revision);
    }

    public boolean isDeletion() {
      return value == null;
    }

    /** Returns the key's new state, or null for a deletion. */
    public @Nullable Entry entry() {
      return value == null ? null : new Entry(key, value, revision, createRevision, readError);
    }
  }

  /** Receives watch events in revision order, on a thread of the datastore client. */
  interface Listener {
    /** Delivers all changes of one or more whole revisions, up to and including this one. */
    void changed(List<Event> events, long revision);

    /** Called when the watch has ended. No more events follow. */
    void ended(WatchEnd end);
  }

  /** Why a watch ended. */
  sealed interface WatchEnd {
    /** The start revision has been compacted. Holds the oldest available revision. */
    record Compacted(long oldestRevision) implements WatchEnd {}

    /** The connection or the server failed. */
    record Failed(StorageException cause) implements WatchEnd {}
  }

  /** An open watch. Closing it does not notify the listener. */
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /** Creates a key that must not exist yet, with a minimum lifetime or {@link #NO_TTL}. */
  WriteResult create(String key, byte[] value, int ttlSeconds);

  GetResult get(String key);

  /**
   * Lists the keys that start with {@code prefix}.
   *
   * @param startAfter returns only keys greater than this one; empty to start at the beginning
   * @param limit the maximum number of entries, or 0 for all. A page of large values may have
   *     fewer.
   * @param revision the revision to read at; 0 for the latest
   * @throws RevisionCompactedException if the revision has been compacted
   * @throws FutureRevisionException if the datastore has not reached the revision
   */
  default Page list(String prefix, String startAfter, int limit, long revision) {
    return list(prefix, startAfter, "", limit, revision);
  }

  /**
   * Lists a subrange of the keys. The remaining keys are counted, so the cost depends on the size
   * of the subrange, not on the limit.
   *
   * @param last the inclusive upper bound; empty for none
   */
  Page list(String prefix, String startAfter, String last, int limit, long revision);

  /**
   * Streams every key that starts with {@code prefix}, in key order and at one revision, without
   * holding them all in memory.
   *
   * @return that revision
   */
  default long scan(String prefix, Consumer<Entry> each) {
    String after = "";
    long at = 0;
    while (true) {
      Page page = list(prefix, after, SCAN_PAGE, at);
      at = page.revision();
      page.entries().forEach(each);
      if (page.remaining() == 0) {
        return at;
      }
      after = page.entries().getLast().key();
    }
  }

  /** Replaces a key's value if its modification revision matches. */
  WriteResult replace(String key, byte[] value, long expectedRevision, int ttlSeconds);

  /** Deletes a key if its modification revision matches. */
  WriteResult delete(String key, long expectedRevision);

  /**
   * Returns whether rewriting a key's value would leave its stored form current. False if it was
   * encrypted with an old key.
   */
  default boolean isCurrent(String key) {
    return true;
  }

  /** Returns the current revision. Linearizable. */
  long currentRevision();

  /** Watches the keys with a prefix for changes after {@code afterRevision}. */
  Watch watch(String prefix, long afterRevision, Listener listener);

  /** Compacts the history up to a revision. Later reads and watches of older revisions fail. */
  void compact(long revision);

  /** Returns the size of the member that responds. */
  default Usage usage() {
    return new Usage(0, 0, 0, 0);
  }

  @Override
  void close();
}
