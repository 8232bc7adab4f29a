package kontiki.kvstore.server.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.files.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits {@code --force-new-cluster} to the first of consecutive starts that have it. Otherwise a
 * flag left in a unit file would remove the members that were added since, at the next reboot.
 *
 * @param member the member directory inside the data directory
 * @param isSet whether this start has the flag
 */
public record ForceNewClusterFlag(Path member, boolean isSet) {
  private static final Logger LOG = LoggerFactory.getLogger(ForceNewClusterFlag.class);

  /** In the member directory. Empty; exists if the previous start had the flag. */
  private static final String USED = "force-new-cluster-used";

  /** Returns whether this start must run or resume the {@link ForcedClusterRecovery}. */
  public boolean requiresRecovery() {
    return ForcedClusterRecovery.isPending(member)
        || (isSet && !Files.exists(member.resolve(USED)));
  }

  /**
   * Records whether this start has the flag. Must be called after the recovery and before Raft
   * starts, so that a crash can only repeat a recovery after which the member has not run.
   *
   * @param recovered whether this start ran the recovery
   */
  public void persist(boolean recovered) throws IOException {
    Path used = member.resolve(USED);
    if (!isSet) {
      if (Files.deleteIfExists(used)) {
        DurableFiles.sync(member);
      }
    } else if (recovered) {
      DurableFiles.write(used, new byte[0]);
    } else {
      LOG.warn(
          "ignoring --force-new-cluster, because the previous start had it too; unset it. To force"
              + " a new cluster again, start once without the flag, and then with it");
    }
  }
}
