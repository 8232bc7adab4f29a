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
final class UserChanges {
  private static final long UNKNOWN = -1;

  private final Path file;
  private final InstantSource time;
  private boolean told = true;
  private long recorded = UNKNOWN;
  private long newest = UNKNOWN;
  private long sinceMillis;
  private @Nullable BaseSnapshot coming;

  /**
   * @param file the path for temporary snapshots
   */
  UserChanges(Path file, InstantSource time) {
    this.file = file;
    this.time = time;
  }

  /**
   * Sets the snapshot that the backup continues from.
   *
   * @param knownMillis the time up to which the store's state is recorded
   */
  void recordedIn(Path base, long knownMillis) throws IOException {
    long revision = BackupUsers.read(base).getRevision();
    // Changes recorded after the snapshot need not be fetched again on every reconnect.
    if (revision > recorded) {
      recorded = revision;
      sinceMillis = knownMillis;
    }
  }

  /** Checks the store's auth revision, and starts a snapshot download if it has changed. */
  void ask(Channel channel, long timeoutSeconds) throws IOException {
    if (!told || coming != null) {
      return;
    }
    long askedMillis = time.millis();
    try {
      newest =
          AuthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
              .authStatus(AuthStatusRequest.getDefaultInstance())
              .getAuthRevision();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      told = false;
      return;
    }
    if (newest == recorded) {
      sinceMillis = askedMillis;
    } else {
      Files.deleteIfExists(file);
      coming = BaseSnapshot.start(channel, file, time);
    }
  }

  /** Returns the next change to record, once, or null if none is ready. */
  @Nullable BackupAuth next() throws IOException {
    BaseSnapshot snapshot = coming;
    if (snapshot == null || !snapshot.whole().isDone()) {
      return null;
    }
    coming = null;
    try {
      var unused = snapshot.result();
      BackupAuth users = BackupUsers.read(file);
      recorded = users.getRevision();
      newest = recorded;
      long before = sinceMillis;
      sinceMillis = snapshot.askedMillis();
      return users.toBuilder().setSinceMillis(before).setTimeMillis(sinceMillis).build();
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** Returns whether all auth changes that the store has reported are recorded. */
  boolean areRecorded() {
    return !told || (coming == null && newest == recorded && newest != UNKNOWN);
  }

  /** Cancels any download, waits until it stops writing, and deletes its file. */
  void abandon() throws InterruptedException, IOException {
    BaseSnapshot snapshot = coming;
    if (snapshot != null) {
      coming = null;
      snapshot.abandon();
      Files.deleteIfExists(file);
    }
  }
}
