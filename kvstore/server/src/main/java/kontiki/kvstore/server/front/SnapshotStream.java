package kontiki.kvstore.server.front;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.SnapshotResponse;
import kontiki.kvstore.server.EtcdVersion;
import kontiki.kvstore.server.snapshot.ClientSnapshotFileCreator.Snapshot;

/**
 * Streams a snapshot at the client's pace: 32 KiB blobs followed by their SHA-256, as etcd does.
 * Runs on the call's threads, one at a time.
 */
final class SnapshotStream {
  private static final int BLOB_BYTES = 32 << 10;

  private final Snapshot snapshot;
  private final ResponseHeader header;
  private final ServerCallStreamObserver<SnapshotResponse> client;
  private final Hasher digest = Hashing.sha256().newHasher();
  private long sent;
  private boolean closed;

  SnapshotStream(
      Snapshot snapshot, ResponseHeader header, ServerCallStreamObserver<SnapshotResponse> client) {
    this.snapshot = snapshot;
    this.header = header;
    this.client = client;
  }

  /** Sends blobs while the client is ready. */
  synchronized void pump() {
    try {
      while (!closed && client.isReady()) {
        if (sent < snapshot.size()) {
          client.onNext(response(next()));
        } else {
          client.onNext(response(UnsafeByteOperations.unsafeWrap(digest.hash().asBytes())));
          close();
          client.onCompleted();
        }
      }
    } catch (IOException e) {
      close();
      GrpcResponses.fail(e, client);
    }
  }

  /** Releases the file. Also called when the client cancels. */
  synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      snapshot.close();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to remove the snapshot file", e);
    }
  }

  private ByteString next() throws IOException {
    ByteBuffer blob = ByteBuffer.allocate((int) Math.min(BLOB_BYTES, snapshot.size() - sent));
    while (blob.hasRemaining()) {
      if (snapshot.file().read(blob, sent + blob.position()) < 0) {
        throw new IOException("the snapshot file was truncated");
      }
    }
    sent += blob.flip().remaining();
    digest.putBytes(blob.duplicate());
    return UnsafeByteOperations.unsafeWrap(blob);
  }

  private SnapshotResponse response(ByteString blob) {
    return SnapshotResponse.newBuilder()
        .setHeader(header)
        .setRemainingBytes(snapshot.size() - sent)
        .setBlob(blob)
        .setVersion(EtcdVersion.STORAGE)
        .build();
  }
}
