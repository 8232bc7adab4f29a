package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest.FilterType;
import kontiki.kvstore.mvcc.Change;

/**
 * A single watch. Its mutable fields are confined to the hub's thread, except that the catch-up
 * thread owns the next revision while {@link #catchesUp} is true.
 */
final class Watcher {
  private final WatchStream stream;
  private final long id;
  private final KeyRange range;
  private final WatchCreateRequest request;
  private final boolean noPut;
  private final boolean noDelete;
  private final List<ByteString> gathered = new ArrayList<>();
  private long next;
  private boolean catchesUp;
  private boolean heard;
  private volatile boolean canceled;

  /**
   * @param next the first revision that has not been sent
   */
  Watcher(WatchStream stream, long id, KeyRange range, WatchCreateRequest request, long next) {
    this.stream = stream;
    this.id = id;
    this.range = range;
    this.request = request;
    this.next = next;
    this.noPut = request.getFiltersList().contains(FilterType.NOPUT);
    this.noDelete = request.getFiltersList().contains(FilterType.NODELETE);
  }

  WatchStream stream() {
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

  boolean wants(Change change) {
    boolean filtered = change.isDelete() ? noDelete : noPut;
    return !filtered && change.revision().main() >= next && range.contains(change.key());
  }

  /** Returns the change as a serialized mvccpb.Event. */
  ByteString event(Change change) {
    return change.event(request.getPrevKv());
  }

  /** Returns the events collected from the changes that the hub is currently delivering. */
  List<ByteString> gathered() {
    return gathered;
  }

  long next() {
    return next;
  }

  void next(long revision) {
    next = revision;
  }

  boolean catchesUp() {
    return catchesUp;
  }

  void catchesUp(boolean behind) {
    catchesUp = behind;
  }

  /** Returns whether an event was sent since the last call. */
  boolean takeHeard() {
    boolean was = heard;
    heard = false;
    return was;
  }

  void heardNow() {
    heard = true;
  }

  boolean canceled() {
    return canceled;
  }

  void cancel() {
    canceled = true;
  }
}
