package kontiki.kvstore.server.watch;

import com.google.protobuf.MessageLite;
import io.grpc.Status;

/** The destination of a stream's responses. Called by one thread at a time; must not block. */
public interface WatchSink {
  /** Returns false while the client cannot keep up and further responses should wait. */
  boolean ready();

  /**
   * @param response a WatchResponse or, if it has events, an EncodedWatchResponse with the same
   *     wire format
   */
  void send(MessageLite response);

  /** Charges the memory of a new watcher. Returns false if there is no room for it. */
  default boolean tryHold(long bytes) {
    return true;
  }

  /** Returns the memory of a watcher that was removed. */
  default void release(long bytes) {}

  /** Closes the stream, with an error unless the status is OK. */
  void end(Status status);
}
