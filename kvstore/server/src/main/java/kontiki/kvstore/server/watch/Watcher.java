package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest.FilterType;
import kontiki.kvstore.mvcc.Change;

/**
 * A single watch. Its mutable fields are confined to the hub's tasks, except that the catch-up
 * thread owns the next revision while {@link #catchingUp} is true.
 */
final class Watcher {
  private final ServerWatchStream stream;
  private final long id;
  private final KeyRange range;
  private final WatchCreateRequest request;
  private final boolean noPut;
  private final boolean noDelete;
  private final List<ByteString> pendingEvents = new ArrayList<>();
  private long nextRevision;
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

  boolean matches(Change change) {
    boolean filtered = change.isDelete() ? noDelete : noPut;
    return !filtered && change.revision().main() >= nextRevision && range.contains(change.key());
  }

  /** Returns the change as a serialized mvccpb.Event. */
  ByteString event(Change change) {
    return change.event(request.getPrevKv());
  }

  /** Returns the events collected from the changes that the hub is currently delivering. */
  List<ByteString> pendingEvents() {
    return pendingEvents;
  }

  long nextRevision() {
    return nextRevision;
  }

  void nextRevision(long revision) {
    nextRevision = revision;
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
