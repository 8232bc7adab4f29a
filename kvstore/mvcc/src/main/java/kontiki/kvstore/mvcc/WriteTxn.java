package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one command, which share a main revision and get consecutive sub revisions. They
 * are visible to later reads. Memory is bounded, however many keys change. Not thread-safe.
 */
final class WriteTxn {
  private final PendingWrites pending;
  private final StoreState before;
  private final EntryChanges changes;
  private final ResponseValues responses;
  private int changeCount;
  private int puts;
  private int deletes;
  private long putBytes;
  private long keyCountDelta;

  WriteTxn(
      PendingWrites pending, StoreState before, EntryChanges changes, ResponseValues responses) {
    this.pending = pending;
    this.before = before;
    this.changes = changes;
    this.responses = responses;
  }

  int puts() {
    return puts;
  }

  int deletes() {
    return deletes;
  }

  /** Returns the number of keys created minus the number deleted. */
  long keyCountDelta() {
    return keyCountDelta;
  }

  /** Returns the total size of the keys and values put. */
  long putBytes() {
    return putBytes;
  }

  /** Returns the store revision as this transaction currently sees it. */
  long revision() {
    return changeCount == 0 ? before.revision() : before.revision() + 1;
  }

  /** Throws {@link RefusedException} if the put cannot be applied. */
  void check(PutRequest request) {
    if (request.getLease() != 0 && LeaseTable.find(pending.view(), request.getLease()) == null) {
      throw new RefusedException(EtcdError.LEASE_NOT_FOUND);
    }
    if ((request.getIgnoreValue() || request.getIgnoreLease())
        && IndexEntry.latest(pending.view(), request.getKey()) == null) {
      throw new RefusedException(EtcdError.KEY_NOT_FOUND);
    }
  }

  /** Applies a put that has been checked. The response has no header. */
  PutResponse.Builder put(PutRequest request) {
    puts++;
    putBytes += request.getKey().size() + request.getValue().size();
    IndexEntry old = IndexEntry.latest(pending.view(), request.getKey());
    Revision revision = nextRevision();
    keyCountDelta += old == null ? 1 : 0;
    ByteString value =
        request.getIgnoreValue() && old != null
            ? VersionTables.read(pending.view(), old.revision()).value()
            : request.getValue();
    KeyValue kv =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setCreateRevision(old == null ? revision.main() : old.createRevision())
            .setModRevision(revision.main())
            .setVersion(old == null ? 1 : old.version() + 1)
            .setValue(value)
            .setLease(request.getIgnoreLease() && old != null ? old.lease() : request.getLease())
            .build();
    add(StoredVersion.put(kv, revision.sub(), old == null ? Revision.NONE : old.revision()), old);
    PutResponse.Builder response = PutResponse.newBuilder();
    if (request.getPrevKv() && old != null) {
      ResponseValues.Collector previous = responses.collector(false, response::setPrevKv);
      previous.add(old);
      previous.finish();
    }
    return response;
  }

  /**
   * Deletes a range. The response has no header.
   *
   * @throws AnswerTooLargeException if the previous values exceed the command's size limit; the
   *     caller must then {@link #undo} the transaction
   */
  DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
    deletes++;
    int changesBefore = changeCount;
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    if (request.getPrevKv() && responses.isBounded() && !range.isSingle()) {
      checkSize(range);
    }
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    ResponseValues.Collector previous = responses.collector(false, response::addPrevKvs);
    forEachKey(
        range,
        old -> {
          delete(old);
          if (request.getPrevKv()) {
            previous.add(old);
          }
        });
    previous.finish();
    return response.setDeleted(changeCount - changesBefore);
  }

  /** Deletes the keys of a lease, in key order. */
  void deleteKeysOf(long lease) {
    ByteString from = ByteString.EMPTY;
    List<ByteString> keys;
    while (!(keys = LeaseTable.keys(pending.view(), lease, from, pending.batchBytes())).isEmpty()) {
      for (ByteString key : keys) {
        deletes++;
        forEachKey(KeyRange.single(key), this::delete);
      }
      from = keys.getLast().concat(KeyRange.ZERO);
    }
  }

  /** Undoes all changes. The transaction cannot be used afterwards. */
  void undo() {
    VersionTables.undoAfter(before.revision(), pending);
    changes.removeAfter(before.revision());
  }

  /** All releases must agree on this rule, because it decides whether the command is applied. */
  private void checkSize(KeyRange range) {
    long bytes = 0;
    try (IndexIterator keys = new IndexIterator(pending.view(), range, IndexIterator.HEAD)) {
      for (IndexEntry entry; (entry = keys.next()) != null; ) {
        bytes += StoredVersion.storedBytes(entry.keyValueBytes());
        if (bytes > responses.remainingBytes()) {
          throw new AnswerTooLargeException(responses.remainingBytes());
        }
      }
    }
  }

  /** Reads the keys in batches, so that no cursor is open while the action writes. */
  private void forEachKey(KeyRange range, Consumer<IndexEntry> action) {
    if (range.isSingle()) {
      IndexEntry entry = IndexEntry.latest(pending.view(), range.key());
      if (entry != null) {
        action.accept(entry);
      }
      return;
    }
    for (KeyRange rest = range; ; ) {
      List<IndexEntry> batch = new ArrayList<>();
      long bytes = 0;
      try (IndexIterator keys = new IndexIterator(pending.view(), rest, IndexIterator.HEAD)) {
        for (IndexEntry entry; bytes < pending.batchBytes() && (entry = keys.next()) != null; ) {
          batch.add(entry);
          bytes += entry.key().size() + IndexEntry.OBJECT_BYTES;
        }
      }
      batch.forEach(action);
      if (bytes < pending.batchBytes()) {
        return;
      }
      rest = new KeyRange(batch.getLast().key().concat(KeyRange.ZERO), range.end());
    }
  }

  private void delete(IndexEntry old) {
    keyCountDelta--;
    add(StoredVersion.tombstone(old.key(), nextRevision(), old.revision()), old);
  }

  private Revision nextRevision() {
    return new Revision(before.revision() + 1, changeCount);
  }

  private void add(StoredVersion version, @Nullable IndexEntry old) {
    changeCount++;
    VersionTables.add(pending.writes(), version, old);
    changes.add(version, old);
    pending.spillIfLarge();
  }
}
