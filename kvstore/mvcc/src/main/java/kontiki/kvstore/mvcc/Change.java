package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.EncodedEvent;
import kontiki.kvstore.api.pb.Event;
import org.jspecify.annotations.Nullable;

/** A change to one key, whose event is encoded once and shared by all watchers. Thread-safe. */
public final class Change {
  /** An estimate of the heap that a change needs besides its versions. */
  static final int OBJECT_BYTES = 384;

  private final StoredVersion version;
  // Negative if the previous version is read on demand. It is then not kept, to bound memory.
  private final int previousBytes;
  private final Supplier<@Nullable StoredVersion> before;
  private volatile @Nullable ByteString plain;
  private volatile @Nullable ByteString withPrevious;

  /**
   * @param before supplies the previous version, or null if there is none or it has been compacted
   */
  Change(StoredVersion version, Supplier<@Nullable StoredVersion> before) {
    this.version = version;
    this.before = before;
    this.previousBytes = -1;
  }

  Change(StoredVersion version, @Nullable StoredVersion previous) {
    this.version = version;
    this.before = () -> previous;
    this.previousBytes = previous == null ? 0 : previous.bytes().length;
  }

  /** Returns an estimate of the heap that this change holds, without its events. */
  public long heapBytes() {
    return OBJECT_BYTES + version.bytes().length + Math.max(0, previousBytes);
  }

  public Revision revision() {
    return version.revision();
  }

  public ByteString key() {
    return version.key();
  }

  boolean isCreation() {
    return version.version() == 1;
  }

  public boolean isDelete() {
    return version.isTombstone();
  }

  /**
   * Returns the serialized mvccpb.Event.
   *
   * @param previousKv whether to include the previous key-value
   */
  public ByteString event(boolean previousKv) {
    ByteString event = previousKv ? withPrevious : plain;
    if (event == null) {
      event = encode(previousKv);
      if (!previousKv) {
        plain = event;
      } else if (previousBytes >= 0) {
        withPrevious = event;
      }
    }
    return event;
  }

  private ByteString encode(boolean previousKv) {
    EncodedEvent.Builder event =
        EncodedEvent.newBuilder()
            .setType(isDelete() ? Event.EventType.DELETE : Event.EventType.PUT)
            .setKv(version.encodedKeyValue());
    StoredVersion replaced = previousKv ? before.get() : null;
    if (replaced != null && !replaced.isTombstone()) {
      event.setPrevKv(replaced.encodedKeyValue());
    }
    return event.build().toByteString();
  }
}
