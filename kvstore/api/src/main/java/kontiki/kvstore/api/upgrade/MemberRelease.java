package kontiki.kvstore.api.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.Internal;
import kontiki.base.ReleaseRecord;

/** Records which release has last opened a member's data directory. Stateless. */
@Internal
public record MemberRelease(Path dataDirectory) {
  /** The name of the record, in the directory of the snapshots that are being sent to clients. */
  public static final String FILE = "release";

  /**
   * Releases up to 1.1.0 empty that directory at each start. So they remove the record after a
   * rollback, and the next upgrade takes a snapshot again.
   */
  public ReleaseRecord record() {
    return new ReleaseRecord(dataDirectory.resolve("member/snapshots").resolve(FILE));
  }

  /** Returns the file that an operator creates to let one upgrade go on without a snapshot. */
  public Path skipMarker() {
    return dataDirectory.resolve("member/skip-upgrade-snapshot");
  }

  /** Returns whether this release must take a snapshot before it opens the data. */
  public boolean needsSnapshot() throws IOException {
    return !record().isCurrent() && !Files.exists(skipMarker());
  }
}
