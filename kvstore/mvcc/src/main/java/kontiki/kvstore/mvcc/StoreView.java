package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the store after one entry. Thread-safe and reference-counted: each
 * holder closes it once, and the last close releases the engine snapshot.
 */
public final class StoreView implements AutoCloseable {
  private final EngineView engine;
  private final StoreState state;
  private final AuthState auth;
  private final List<AlarmMember> alarms;
  private final StoreContext context;
  private final AtomicInteger refCount = new AtomicInteger(1);

  StoreView(
      EngineView engine,
      StoreState state,
      AuthState auth,
      List<AlarmMember> alarms,
      StoreContext context) {
    this.engine = engine;
    this.state = state;
    this.auth = auth;
    this.alarms = List.copyOf(alarms);
    this.context = context;
  }

  public StoreState state() {
    return state;
  }

  /** Returns the users and roles. */
  public AuthState auth() {
    return auth;
  }

  /** Returns the permission checks for a caller. */
  public Access access(Identity caller) {
    return new Access(auth, engine, caller);
  }

  StoreContext context() {
    return context;
  }

  /** Throws {@link RefusedException} if the revision is compacted or in the future. */
  RangeScan scan(RangeRequest request) {
    return new RangeScan(engine, state, context, request);
  }

  EngineView engine() {
    return engine;
  }

  /**
   * Reads a range without a size limit.
   *
   * @throws RefusedException if the revision is compacted or in the future
   */
  public RangeResponse range(RangeRequest request) {
    return range(request, Long.MAX_VALUE, _ -> {});
  }

  /**
   * Reads a range.
   *
   * @param maxBytes the size limit for the versions in the response
   * @param memory is told the heap that the response needs while that grows, and may throw
   * @throws RefusedException if the revision is compacted or in the future
   * @throws AnswerTooLargeException if the limit is exceeded
   */
  public RangeResponse range(RangeRequest request, long maxBytes, LongConsumer memory) {
    return responses(maxBytes, memory).range(scan(request), request).setHeader(header()).build();
  }

  private ResponseValues responses(long maxBytes, LongConsumer memory) {
    ResponseValues responses = new ResponseValues(engine, memory);
    responses.begin(maxBytes);
    return responses;
  }

  ResponseHeader header() {
    return context.ids().header(state.revision(), state.appliedTerm());
  }

  /**
   * Runs a read-only transaction.
   *
   * @param maxRangeBytes the combined size limit for its ranges
   * @param memory as for a range
   * @throws RefusedException if a range cannot be read or the limit is exceeded
   */
  public TxnResponse read(TxnRequest request, long maxRangeBytes, LongConsumer memory) {
    try {
      return new TxnExecutor(engine, state, context, responses(maxRangeBytes, memory), null)
          .run(request)
          .setHeader(header())
          .build();
    } catch (AnswerTooLargeException e) {
      throw new RefusedException(EtcdError.TXN_ANSWER_TOO_LARGE);
    }
  }

  /**
   * Visits the changes from revision {@code from} on, in order.
   *
   * @param visitor returns false to stop; a change is valid only during the call, but events
   *     obtained from it stay valid
   * @return true if all changes up to this view's revision were visited
   */
  public boolean changesFrom(long from, Predicate<Change> visitor) {
    return changesFrom(new Revision(from, 0), visitor);
  }

  /**
   * Visits the changes from a position within a revision on, in order.
   *
   * @param visitor returns false to stop; a change is valid until this view is closed
   * @return true if all changes up to this view's revision were visited
   */
  public boolean changesFrom(Revision from, Predicate<Change> visitor) {
    try (Cursor cursor = engine.cursor(Table.HISTORY, from.encode(), null)) {
      for (; cursor.valid(); cursor.next()) {
        StoredVersion version = StoredVersion.parse(cursor.value());
        if (!visitor.test(new Change(version, () -> previousVersion(version)))) {
          return false;
        }
      }
    }
    return true;
  }

  /** Visits every version that has not been compacted, in revision order. */
  public void history(Consumer<HistoryRecord> visitor) {
    long compacted = state.compactRevision();
    SupersededVersions superseded = new SupersededVersions(engine, compacted, compacted);
    try (Cursor cursor = engine.cursor(Table.HISTORY, Revision.NONE.encode(), null)) {
      for (; cursor.valid(); cursor.next()) {
        StoredVersion version = StoredVersion.parse(cursor.value());
        long revision = version.revision().main();
        // A tombstone at the compact revision can still be watched.
        if (revision > compacted
            || (version.isTombstone() ? revision == compacted : !superseded.contains(version))) {
          visitor.accept(HistoryRecord.of(version));
        }
      }
    }
  }

  private @Nullable StoredVersion previousVersion(StoredVersion version) {
    if (version.previous().equals(Revision.NONE)) {
      return null;
    }
    byte[] bytes = engine.get(Table.HISTORY, version.previous().encode());
    return bytes == null ? null : StoredVersion.parse(bytes);
  }

  /** Returns the lease, or null if it does not exist. */
  public LeaseTable.@Nullable Lease lease(long id) {
    return LeaseTable.find(engine, id);
  }

  public List<LeaseTable.Lease> leases() {
    return LeaseTable.all(engine);
  }

  /** Returns the remaining TTL in seconds of each lease that has a checkpoint, by ID. */
  public Map<Long, Long> leaseCheckpoints() {
    return LeaseTable.checkpoints(engine);
  }

  /**
   * Returns the lease's keys, in key order.
   *
   * @param memory is told the heap that the keys need while that grows, and may throw
   */
  public List<ByteString> leaseKeys(long id, LongConsumer memory) {
    List<ByteString> keys = new ArrayList<>();
    long heapBytes = 0;
    try (Cursor cursor = LeaseTable.keyCursor(engine, id, ByteString.EMPTY)) {
      for (; cursor.valid(); cursor.next()) {
        keys.add(LeaseTable.keyAt(cursor));
        heapBytes += keys.getLast().size() + LeaseTable.KEY_OBJECT_BYTES;
        memory.accept(heapBytes);
      }
    }
    return keys;
  }

  /**
   * Returns the members, sorted by ID. Until {@link #isBootstrapped}, these are only the members
   * that have published their attributes.
   */
  public List<Member> members() {
    return ClusterTable.members(engine);
  }

  /** Returns whether the initial members are recorded, so that the member table is complete. */
  public boolean isBootstrapped() {
    return ClusterTable.isBootstrapped(engine);
  }

  /** Returns whether the member has been permanently removed from the cluster. */
  public boolean isRemoved(long memberId) {
    return ClusterTable.isRemoved(engine, memberId);
  }

  /** Returns the active alarms, sorted by type and then member ID. */
  public List<AlarmMember> alarms() {
    return alarms;
  }

  /**
   * Returns etcd's HashKV up to {@code revision}, or of all revisions for 0. Compacting at that
   * revision does not change the hash.
   *
   * @throws RefusedException if the revision is compacted or in the future
   */
  public int hashKv(long revision) {
    return revision > 0 && revision == state.compactRevision()
        ? CompactionHashStore.of(engine, state)
        : KvHash.of(engine, state, revision);
  }

  /**
   * Reads all data up to {@code revision} and returns its checksum.
   *
   * @param revision at least 1
   * @throws RefusedException if the revision is compacted or in the future
   */
  public Checksum checksum(long revision) {
    return new Checksum(
        revision,
        state.compactRevision(),
        KvHash.of(engine, state, revision),
        KvHash.ofKeys(engine, state, revision));
  }

  /** Increments the reference count. Returns false if the view is already closed. */
  boolean retain() {
    int count = refCount.get();
    while (count > 0) {
      if (refCount.compareAndSet(count, count + 1)) {
        return true;
      }
      count = refCount.get();
    }
    return false;
  }

  @Override
  public void close() {
    int left = refCount.decrementAndGet();
    if (left == 0) {
      engine.close();
    } else if (left < 0) {
      throw new IllegalStateException("a store view was closed more often than it was retained");
    }
  }
}
