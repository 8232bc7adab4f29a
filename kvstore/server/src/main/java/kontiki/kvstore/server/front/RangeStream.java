package kontiki.kvstore.server.front;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Semaphore;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.EncodedRangeStreamResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeRequest.SortOrder;
import kontiki.kvstore.api.pb.RangeRequest.SortTarget;
import kontiki.kvstore.mvcc.RangeChunks;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreView;

/**
 * Streams a range in chunks from a single revision, at the client's pace. Holds one chunk in memory
 * regardless of the range size. Runs on the call's threads, one at a time.
 */
final class RangeStream {
  /** Limit per process. Each stream keeps the storage engine from removing old data. */
  static final int MAX_STREAMS = 256;

  private static final int CHUNK_BYTES = 256 << 10;
  private static final Semaphore PERMITS = new Semaphore(MAX_STREAMS);

  private final RangeChunks chunks;
  private final ServerCallStreamObserver<Object> client;
  private boolean closed;

  private RangeStream(RangeChunks chunks, ServerCallStreamObserver<Object> client) {
    this.chunks = chunks;
    this.client = client;
  }

  /** Rejects, with etcd's messages, options that need all keys before the first can be sent. */
  static void check(RangeRequest request) {
    boolean inOrder =
        request.getSortOrder() == SortOrder.NONE
            || (request.getSortTarget() == SortTarget.KEY
                && request.getSortOrder() == SortOrder.ASCEND);
    if (!inOrder) {
      throw unsupported("RangeStream does not support custom sort orders");
    }
    if (request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0) {
      throw unsupported("RangeStream does not support revision filters");
    }
  }

  private static RuntimeException unsupported(String text) {
    return Status.UNIMPLEMENTED.withDescription(text).asRuntimeException();
  }

  /**
   * @param view the stream takes ownership of it
   * @throws RefusedException if the revision cannot be read or there are too many streams
   */
  static void start(StoreView view, RangeRequest request, ServerCallStreamObserver<Object> client) {
    if (!PERMITS.tryAcquire()) {
      view.close();
      throw new RefusedException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    RangeStream stream;
    try {
      stream = new RangeStream(new RangeChunks(view, request, CHUNK_BYTES), client);
    } catch (RuntimeException e) {
      PERMITS.release();
      throw e;
    }
    client.setOnCancelHandler(stream::close);
    client.setOnReadyHandler(stream::pump);
    stream.pump();
  }

  private synchronized void pump() {
    try {
      while (!closed && client.isReady()) {
        client.onNext(
            EncodedRangeStreamResponse.newBuilder().setRangeResponse(chunks.next()).build());
        if (!chunks.hasNext()) {
          close();
          client.onCompleted();
        }
      }
    } catch (RuntimeException e) {
      close();
      GrpcResponses.fail(e, client);
    }
  }

  /** Releases the view. Also called when the client cancels. */
  private synchronized void close() {
    if (!closed) {
      closed = true;
      chunks.close();
      PERMITS.release();
    }
  }
}
