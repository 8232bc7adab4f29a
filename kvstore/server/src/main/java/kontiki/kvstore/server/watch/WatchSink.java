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

  /** Closes the stream, with an error unless the status is OK. */
  void end(Status status);
}
