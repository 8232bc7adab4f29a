package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.EncodedEvent;
import kontiki.kvstore.api.pb.Event;
import org.jspecify.annotations.Nullable;

/** A change to one key, whose event is encoded once and shared by all watchers. Thread-safe. */
public final class Change {
  private final StoredVersion version;
  private final Supplier<@Nullable StoredVersion> before;
  private volatile @Nullable ByteString plain;
  private volatile @Nullable ByteString withPrevious;

  /**
   * @param before supplies the previous version, or null if there is none or it has been compacted
   */
  Change(StoredVersion version, Supplier<@Nullable StoredVersion> before) {
    this.version = version;
    this.before = before;
  }

  public Revision revision() {
    return version.revision();
  }

  public ByteString key() {
    return version.key();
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
      if (previousKv) {
        withPrevious = event;
      } else {
        plain = event;
      }
    }
    return event;
  }

  private ByteString encode(boolean previousKv) {
    EncodedEvent.Builder event =
        EncodedEvent.newBuilder()
            .setType(isDelete() ? Event.EventType.DELETE : Event.EventType.PUT)
            .setKv(version.encodedKeyValue(false));
    StoredVersion replaced = previousKv ? before.get() : null;
    if (replaced != null && !replaced.isTombstone()) {
      event.setPrevKv(replaced.encodedKeyValue(false));
    }
    return event.build().toByteString();
  }
}
