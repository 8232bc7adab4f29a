package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest.FilterType;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.Revision;
import org.jspecify.annotations.Nullable;

/**
 * A single watch. Its mutable fields are confined to the hub's tasks, except that the catch-up
 * thread owns the next revision while {@link #catchingUp} is true.
 */
final class Watcher {
  /** An estimate of the heap for a watcher and its entries in the indexes, besides its request. */
  private static final int OBJECT_BYTES = 400;

  private final ServerWatchStream stream;
  private final long id;
  private final KeyRange range;
  private final WatchCreateRequest request;
  private final boolean noPut;
  private final boolean noDelete;
  private long nextRevision;
  private @Nullable Revision fragmentStart;
  private @Nullable MemoryWait memoryWait;
  private boolean catchingUp;
  private boolean eventSent;
  private volatile boolean canceled;

  /**
   * @param nextRevision the first revision that has not been sent
   */
  Watcher(
      ServerWatchStream stream,
      long id,
      KeyRange range,
      WatchCreateRequest request,
      long nextRevision) {
    this.stream = stream;
    this.id = id;
    this.range = range;
    this.request = request;
    this.nextRevision = nextRevision;
    this.noPut = request.getFiltersList().contains(FilterType.NOPUT);
    this.noDelete = request.getFiltersList().contains(FilterType.NODELETE);
  }

  static long heapBytes(WatchCreateRequest request) {
    return OBJECT_BYTES + request.getSerializedSize();
  }

  long heapBytes() {
    return heapBytes(request);
  }

  ServerWatchStream stream() {
    return stream;
  }

  long id() {
    return id;
  }

  KeyRange range() {
    return range;
  }

  boolean fragments() {
    return request.getFragment();
  }

  boolean wantsProgress() {
    return request.getProgressNotify();
  }

  boolean wantsPreviousValues() {
    return request.getPrevKv();
  }

  /** Returns whether to send a change that is in the watcher's range. */
  boolean matches(Change change) {
    boolean filtered = change.isDelete() ? noDelete : noPut;
    return !filtered && change.revision().main() >= nextRevision;
  }

  /** Returns the change as a serialized mvccpb.Event. */
  ByteString event(Change change) {
    return change.event(request.getPrevKv());
  }

  long nextRevision() {
    return nextRevision;
  }

  void nextRevision(long revision) {
    memoryWait = revision == nextRevision ? memoryWait : null;
    nextRevision = revision;
    fragmentStart = null;
  }

  /** Returns where the next fragment starts, or null unless the next revision is too large. */
  @Nullable Revision fragmentStart() {
    return fragmentStart;
  }

  void fragmentStart(Revision position) {
    fragmentStart = position;
  }

  /** The next revision needs at least this much memory to be sent whole. */
  record MemoryWait(long bytes, long sinceNanos) {}

  /** Returns null unless the next revision did not fit in the free memory. */
  @Nullable MemoryWait memoryWait() {
    return memoryWait;
  }

  void waitForMemory(long bytes, long nowNanos) {
    memoryWait = new MemoryWait(bytes, memoryWait == null ? nowNanos : memoryWait.sinceNanos());
  }

  boolean catchingUp() {
    return catchingUp;
  }

  void catchingUp(boolean behind) {
    catchingUp = behind;
  }

  /** Returns whether an event was sent since the last call. */
  boolean getAndClearEventSent() {
    boolean was = eventSent;
    eventSent = false;
    return was;
  }

  void markEventSent() {
    eventSent = true;
  }

  boolean canceled() {
    return canceled;
  }

  void cancel() {
    canceled = true;
  }
}
