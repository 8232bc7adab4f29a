package kontiki.kvstore.server;

import java.util.List;
import java.util.Locale;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import org.jspecify.annotations.Nullable;

/** Describes the fatal error that stopped a member, with recovery advice for known causes. */
final class EtcdFatalErrorMessages {
  private static final String DISK_FULL = "no space left on device";

  /** OS error messages for a failing disk and for the file system's reaction to it. */
  private static final List<String> DISK_FAILURES =
      List.of("input/output error", "read-only file system", "structure needs cleaning");

  private EtcdFatalErrorMessages() {}

  static String describe(@Nullable Throwable fault) {
    for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
      // RocksDB and the raft log report disk errors only as OS message text.
      String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
      if (text.contains(DISK_FULL)) {
        return "No space left on device. No acknowledged write is lost: free some space on the disk"
            + " of --data-dir and restart this member";
      }
      if (DISK_FAILURES.stream().anyMatch(text::contains)) {
        return "the disk of --data-dir is failing: "
            + cause.getMessage()
            + ". No acknowledged write is lost: restart this member once the disk is healthy, or"
            + " replace the member (kontiki kv member remove, member add, an empty --data-dir)";
      }
    }
    EtcdMemberStartException damage = CorruptionErrors.find(fault);
    return damage == null ? String.valueOf(fault) : String.valueOf(damage.getMessage());
  }
}
