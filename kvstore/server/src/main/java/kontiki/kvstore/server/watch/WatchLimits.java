package kontiki.kvstore.server.watch;

import java.time.Duration;

/**
 * Limits of the watch hub.
 *
 * @param queuedChanges maximum changes waiting for the hub; beyond it, watchers catch up from
 *     history
 * @param streamBufferBytes maximum buffered responses per stream; beyond it, the stream's watchers
 *     catch up from history
 * @param totalBufferBytes the same limit for all streams together; a larger revision is sent in
 *     fragments, or cancels a watcher that has not requested them
 * @param catchUpBytes size of one batch of events read from history for a watcher
 * @param fragmentBytes responses to a watcher that requests fragments stay below this size, unless
 *     a single event is larger
 * @param progressInterval time between progress notifications for an idle watcher
 */
public record WatchLimits(
    int queuedChanges,
    int streamBufferBytes,
    long totalBufferBytes,
    int catchUpBytes,
    int fragmentBytes,
    Duration progressInterval) {
  public static final WatchLimits DEFAULT =
      new WatchLimits(
          20_000,
          1 << 20,
          Runtime.getRuntime().maxMemory() / 8,
          512 << 10,
          2 << 20,
          Duration.ofMinutes(10));
}
