package kontiki.kvstore.mvcc;

import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.LongUnaryOperator;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.Role;
import kontiki.kvstore.api.pb.User;

/**
 * Loads another store's history into an empty engine. Add the versions in revision order, then call
 * {@link #finish}. Holds one bounded batch in memory. If an import is not finished, the engine must
 * be discarded. Not thread-safe.
 */
public final class HistoryImport {
  private static final int NAME_BYTES = 17;

  private final Engine engine;
  private final EngineView empty;
  private final PendingWrites pending;
  private final WriteSet writes;
  private final OverlayView view;
  private long keys;
  private long revision = 1;

  /**
   * Starts an import.
   *
   * @param engine an empty engine, which the caller still owns
   */
  public HistoryImport(Engine engine) {
    this.engine = engine;
    this.empty = engine.view();
    this.pending = new PendingWrites(engine, empty, MemoryLimits.DEFAULT.spillBytes());
    this.writes = pending.writes();
    this.view = pending.view();
    if (empty.get(Table.META, StoreState.KEY) != null) {
      throw new IllegalArgumentException("the storage engine is not empty");
    }
  }

  /** Returns the newest revision imported so far. */
  public long revision() {
    return revision;
  }

  /** Imports one version. Throws IllegalArgumentException if the record is malformed. */
  public void version(HistoryRecord record) {
    Revision at = revisionOf(record.name());
    revision = Math.max(revision, at.main());
    KeyValue kv = keyValue(record.value());
    if (kv.getKey().isEmpty()) {
      // etcdutl writes an empty key to mark a bumped revision.
      return;
    }
    IndexEntry old = IndexEntry.latest(view, kv.getKey());
    Revision previous = old == null ? Revision.NONE : old.revision();
    boolean tombstone = record.name().length > NAME_BYTES;
    StoredVersion version =
        tombstone
            ? StoredVersion.tombstone(kv.getKey(), at, previous)
            : StoredVersion.put(
                kv.toBuilder().setModRevision(at.main()).build(), at.sub(), previous);
    keys += (tombstone ? 0 : 1) - (old == null ? 0 : 1);
    VersionTables.add(writes, version, old);
    pending.spillIfLarge();
  }

  /**
   * Imports users and roles.
   *
   * @param authRevision at least 1
   */
  public void auth(
      boolean enabled, long authRevision, Collection<User> users, Collection<Role> roles) {
    AuthTable.write(writes, AuthState.INITIAL, AuthState.of(enabled, authRevision, users, roles));
  }

  public void lease(LeaseTable.Lease lease) {
    LeaseTable.grant(writes, lease);
  }

  /**
   * Grants every lease that has keys attached but was not imported.
   *
   * @param ttlSeconds maps a lease ID to its TTL
   */
  public void missingLeases(LongUnaryOperator ttlSeconds) {
    for (long id : LeaseTable.idsWithKeys(view)) {
      if (LeaseTable.find(view, id) == null) {
        lease(new LeaseTable.Lease(id, ttlSeconds.applyAsLong(id)));
      }
    }
  }

  /**
   * Completes the import by writing the store state.
   *
   * @param newRevision at least the newest imported revision
   * @param compactRevision the oldest readable revision, or -1 if never compacted
   * @param appliedIndex the raft index that represents the whole import, in the given term
   */
  public void finish(long newRevision, long compactRevision, long appliedIndex, long appliedTerm) {
    if (newRevision < revision || compactRevision > newRevision) {
      throw new IllegalArgumentException(
          "revision " + newRevision + " is before " + Math.max(revision, compactRevision));
    }
    StoreState state =
        new StoreState(appliedIndex, appliedTerm, newRevision, compactRevision, 0, keys);
    writes.put(Table.META, StoreState.KEY, state.encode());
    engine.write(writes);
    engine.flush();
    pending.close();
    empty.close();
  }

  private static Revision revisionOf(byte[] name) {
    if (name.length < NAME_BYTES || name[Long.BYTES] != '_') {
      throw new IllegalArgumentException(
          "invalid revision key of " + name.length + " bytes in a history record");
    }
    ByteBuffer buffer = ByteBuffer.wrap(name);
    return new Revision(buffer.getLong(0), Math.toIntExact(buffer.getLong(Long.BYTES + 1)));
  }

  private static KeyValue keyValue(byte[] value) {
    try {
      return KeyValue.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the value of a history record is not a KeyValue", e);
    }
  }
}
