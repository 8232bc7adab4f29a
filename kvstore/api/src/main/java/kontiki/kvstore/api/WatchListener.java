package kontiki.kvstore.api;

import io.grpc.Status;
import java.util.List;
import kontiki.kvstore.api.pb.Event;

/**
 * Receives the notifications of a {@link KvWatch}. All methods are called on the watch's thread,
 * one at a time. No call follows {@link #onCompacted} or {@link #onEnd}.
 */
public interface WatchListener {
  /**
   * Called when the server has created the watch, and again after each reconnection.
   *
   * @param revision the store revision when the watch was created
   */
  default void onCreated(long revision) {}

  /**
   * Called with new events.
   *
   * @param events the events of one or more complete revisions, in order; never empty
   * @param revision the store revision when they were sent; at least that of every event
   */
  void onEvents(List<Event> events, long revision);

  /** Called when all events up to and including {@code revision} have been delivered. */
  default void onProgress(long revision) {}

  /**
   * Called when the watch cannot continue because events it has not seen were compacted.
   *
   * @param compactRevision the oldest revision that can still be watched
   */
  void onCompacted(long compactRevision);

  /** Called when the server cancels the watch for another reason, such as permission denied. */
  void onEnd(Status reason);
}
