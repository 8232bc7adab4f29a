package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one command, which share a main revision and get consecutive sub revisions. Writes
 * go to a {@link WriteSet} and are visible to later reads. Not thread-safe.
 */
final class WriteTxn {
  private final OverlayView view;
  private final WriteSet writes;
  private final StoreState before;
  private final PrevKvBudget replaced;
  private final List<Change> changes = new ArrayList<>();
  private int puts;
  private int deletes;
  private int ranges;
  private int comparisons;
  private long putBytes;
  private long keyCountDelta;

  WriteTxn(OverlayView view, WriteSet writes, StoreState before, PrevKvBudget replaced) {
    this.replaced = replaced;
    this.view = view;
    this.writes = writes;
    this.before = before;
  }

  EngineView view() {
    return view;
  }

  StoreState before() {
    return before;
  }

  List<Change> changes() {
    return changes;
  }

  int puts() {
    return puts;
  }

  int deletes() {
    return deletes;
  }

  int ranges() {
    return ranges;
  }

  int comparisons() {
    return comparisons;
  }

  /** Returns the number of keys created minus the number deleted. */
  long keyCountDelta() {
    return keyCountDelta;
  }

  /** Returns the total size of the keys and values put. */
  long putBytes() {
    return putBytes;
  }

  void countRange() {
    ranges++;
  }

  void countComparison() {
    comparisons++;
  }

  /** Returns the store revision as this transaction currently sees it. */
  long revision() {
    return changes.isEmpty() ? before.revision() : before.revision() + 1;
  }

  /** Throws {@link RefusedException} if the put cannot be applied. */
  void check(PutRequest request) {
    if (request.getLease() != 0 && LeaseTable.find(view, request.getLease()) == null) {
      throw new RefusedException(EtcdError.LEASE_NOT_FOUND);
    }
    if ((request.getIgnoreValue() || request.getIgnoreLease())
        && VersionIterator.latest(view, request.getKey()) == null) {
      throw new RefusedException(EtcdError.KEY_NOT_FOUND);
    }
  }

  /** Applies a put that has been checked. The response has no header. */
  PutResponse.Builder put(PutRequest request) {
    puts++;
    putBytes += request.getKey().size() + request.getValue().size();
    StoredVersion old = VersionIterator.latest(view, request.getKey());
    Revision revision = nextRevision();
    keyCountDelta += old == null ? 1 : 0;
    long lease = request.getIgnoreLease() && old != null ? old.lease() : request.getLease();
    ByteString value = request.getIgnoreValue() && old != null ? old.value() : request.getValue();
    KeyValue kv =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setCreateRevision(old == null ? revision.main() : old.createRevision())
            .setModRevision(revision.main())
            .setVersion(old == null ? 1 : old.version() + 1)
            .setValue(value)
            .setLease(lease)
            .build();
    Revision previous = old == null ? Revision.NONE : old.revision();
    StoredVersion version = StoredVersion.put(kv, revision.sub(), previous);
    writes.put(Table.LATEST, kv.getKey().toByteArray(), version.bytes());
    record(version, old == null ? null : replaced.retain(old));
    LeaseTable.move(writes, kv.getKey(), old == null ? 0 : old.lease(), lease);
    PutResponse.Builder response = PutResponse.newBuilder();
    if (request.getPrevKv() && old != null) {
      response.setPrevKv(old.keyValue());
    }
    return response;
  }

  /**
   * Deletes a range. The response has no header.
   *
   * @param maxResponseBytes the size limit for the previous values in the response
   * @throws AnswerTooLargeException if the limit is exceeded; nothing is deleted
   */
  DeleteRangeResponse.Builder delete(DeleteRangeRequest request, long maxResponseBytes) {
    deletes++;
    long bytes = 0;
    List<StoredVersion> toDelete = new ArrayList<>();
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    if (range.isSingle()) {
      StoredVersion version = VersionIterator.latest(view, range.key());
      if (version != null) {
        toDelete.add(request.getPrevKv() ? version : replaced.retain(version));
      }
    } else if (!range.isEmpty()) {
      try (VersionIterator scan = VersionIterator.open(view, range, VersionIterator.HEAD)) {
        while (scan.next()) {
          StoredVersion version = scan.version();
          bytes += request.getPrevKv() ? version.bytes().length : 0;
          if (bytes > maxResponseBytes) {
            throw new AnswerTooLargeException(maxResponseBytes);
          }
          toDelete.add(request.getPrevKv() ? version : replaced.retain(version));
        }
      }
    }
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    for (StoredVersion version : toDelete) {
      if (request.getPrevKv()) {
        response.addPrevKvs(version.keyValue());
        delete(replaced.retain(version));
      } else {
        delete(version);
      }
    }
    return response.setDeleted(toDelete.size());
  }

  /** Deletes the key if it exists. */
  void delete(ByteString key) {
    deletes++;
    StoredVersion version = VersionIterator.latest(view, key);
    if (version != null) {
      delete(replaced.retain(version));
    }
  }

  private void delete(StoredVersion old) {
    keyCountDelta--;
    StoredVersion tombstone = StoredVersion.tombstone(old.key(), nextRevision(), old.revision());
    writes.delete(Table.LATEST, old.key().toByteArray());
    record(tombstone, old);
    LeaseTable.move(writes, old.key(), old.lease(), 0);
  }

  private Revision nextRevision() {
    return new Revision(before.revision() + 1, changes.size());
  }

  private void record(StoredVersion version, @Nullable StoredVersion old) {
    writes.put(Table.HISTORY, version.revision().encode(), version.bytes());
    if (old != null) {
      writes.put(
          Table.SUPERSEDED,
          new MvccOldVersionKey(old.key().toByteArray(), old.revision()).encode(),
          version.revision().encode());
    }
    changes.add(new Change(version, () -> old));
  }
}
