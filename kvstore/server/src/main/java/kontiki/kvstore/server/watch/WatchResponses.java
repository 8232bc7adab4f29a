package kontiki.kvstore.server.watch;

import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.WatchResponse;

/** Builds the watch responses that carry no events, in the forms that etcd clients distinguish. */
final class WatchResponses {
  /** The watch ID for a rejected watch and for stream-wide progress notifications. */
  private static final long INVALID_ID = -1;

  private WatchResponses() {}

  static WatchResponse created(ResponseHeader header, long id) {
    return builder(header, id).setCreated(true).build();
  }

  static WatchResponse rejected(ResponseHeader header, String reason) {
    return builder(header, INVALID_ID)
        .setCreated(true)
        .setCanceled(true)
        .setCancelReason(reason)
        .build();
  }

  /** Confirms a cancellation that the client requested. */
  static WatchResponse canceled(ResponseHeader header, long id) {
    return builder(header, id).setCanceled(true).build();
  }

  /**
   * Cancels a watcher whose next revision has been compacted.
   *
   * @param revision the oldest revision at which a new watcher can start
   */
  static WatchResponse compacted(ResponseHeader header, long id, long revision) {
    return builder(header, id).setCanceled(true).setCompactRevision(revision).build();
  }

  /**
   * Cancels a watcher that cannot be sent this revision. The compact revision makes etcd's clients
   * read the keys again, where they would otherwise request the same revision.
   */
  static WatchResponse tooLarge(ResponseHeader header, long id, long revision) {
    return builder(header, id)
        .setCanceled(true)
        .setCompactRevision(revision + 1)
        .setCancelReason(EtcdError.REVISION_TOO_LARGE.message())
        .build();
  }

  /** Reports that the watcher has been sent all events up to the header's revision. */
  static WatchResponse progress(ResponseHeader header, long id) {
    return builder(header, id).build();
  }

  /** Reports the same for every watcher of the stream. */
  static WatchResponse progress(ResponseHeader header) {
    return progress(header, INVALID_ID);
  }

  private static WatchResponse.Builder builder(ResponseHeader header, long id) {
    return WatchResponse.newBuilder().setHeader(header).setWatchId(id);
  }
}
