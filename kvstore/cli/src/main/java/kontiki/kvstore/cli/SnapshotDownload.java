package kontiki.kvstore.cli;

import io.grpc.Channel;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import kontiki.kvstore.api.backup.OwnerOnly;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.api.pb.SnapshotResponse;

/** Downloads a member's snapshot to a file. */
public final class SnapshotDownload {
  private SnapshotDownload() {}

  /** Receives the number of bytes downloaded and the number remaining. */
  @FunctionalInterface
  public interface Progress {
    void show(long done, long left);
  }

  /**
   * Writes the snapshot to a file that only the owner can access, and syncs it.
   *
   * @param file must not exist; a partial file may remain if this method throws
   * @throws io.grpc.StatusRuntimeException if the store rejects the request
   */
  public static void receive(Channel channel, Path file, Progress progress)
      throws IOException, InterruptedException {
    try (FileChannel out =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            OwnerOnly.FILE)) {
      var stream =
          MaintenanceGrpc.newBlockingV2Stub(channel).snapshot(SnapshotRequest.getDefaultInstance());
      for (SnapshotResponse next = stream.read(); next != null; next = stream.read()) {
        for (ByteBuffer blob : next.getBlob().asReadOnlyByteBufferList()) {
          while (blob.hasRemaining()) {
            out.write(blob);
          }
        }
        progress.show(out.position(), next.getRemainingBytes());
      }
      out.force(true);
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException();
    }
  }
}
