package kontiki.kvstore.cli.backup;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.backup.BackupUsers;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthStatusRequest;
import kontiki.kvstore.api.pb.BackupAuth;
import org.jspecify.annotations.Nullable;

/**
 * Detects changes to users and roles, which watches do not report, and reads them from a snapshot,
 * the only source of the password hashes. etcd before 3.5 does not expose such changes. Not
 * thread-safe.
 */
final class BackupAuthChangeTracker {
  private static final long UNKNOWN = -1;

  private final Path file;
  private final InstantSource time;
  private boolean authStatusSupported = true;
  private long recordedRevision = UNKNOWN;
  private long latestRevision = UNKNOWN;
  private long sinceMillis;
  private @Nullable BackupSnapshotDownload pendingSnapshot;

  /**
   * @param file the path for temporary snapshots
   */
  BackupAuthChangeTracker(Path file, InstantSource time) {
    this.file = file;
    this.time = time;
  }

  /**
   * Sets the snapshot that the backup continues from.
   *
   * @param knownMillis the time up to which the store's state is recorded
   */
  void setBaseSnapshot(Path base, long knownMillis) throws IOException {
    long revision = BackupUsers.read(base).getRevision();
    // Changes recorded after the snapshot need not be fetched again on every reconnect.
    if (revision > recordedRevision) {
      recordedRevision = revision;
      sinceMillis = knownMillis;
    }
  }

  /** Checks the store's auth revision, and starts a snapshot download if it has changed. */
  void poll(Channel channel, long timeoutSeconds) throws IOException {
    if (!authStatusSupported || pendingSnapshot != null) {
      return;
    }
    long requestedMillis = time.millis();
    try {
      latestRevision =
          AuthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
              .authStatus(AuthStatusRequest.getDefaultInstance())
              .getAuthRevision();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      authStatusSupported = false;
      return;
    }
    if (latestRevision == recordedRevision) {
      sinceMillis = requestedMillis;
    } else {
      Files.deleteIfExists(file);
      pendingSnapshot = BackupSnapshotDownload.start(channel, file, time);
    }
  }

  /** Returns the next change to record, once, or null if none is ready. */
  @Nullable BackupAuth next() throws IOException {
    BackupSnapshotDownload snapshot = pendingSnapshot;
    if (snapshot == null || !snapshot.future().isDone()) {
      return null;
    }
    pendingSnapshot = null;
    try {
      var _ = snapshot.result();
      BackupAuth auth = BackupUsers.read(file);
      recordedRevision = auth.getRevision();
      latestRevision = recordedRevision;
      long before = sinceMillis;
      sinceMillis = snapshot.requestedMillis();
      return auth.toBuilder().setSinceMillis(before).setTimeMillis(sinceMillis).build();
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** Returns whether all auth changes that the store has reported are recorded. */
  boolean isUpToDate() {
    return !authStatusSupported
        || (pendingSnapshot == null
            && latestRevision == recordedRevision
            && latestRevision != UNKNOWN);
  }

  /** Cancels any download, waits until it stops writing, and deletes its file. */
  void cancel() throws InterruptedException, IOException {
    BackupSnapshotDownload snapshot = pendingSnapshot;
    if (snapshot != null) {
      pendingSnapshot = null;
      snapshot.cancel();
      Files.deleteIfExists(file);
    }
  }
}
