package kontiki.kvstore.server.telemetry;

import java.util.Map;

/**
 * Gives Ratis's busy threads short names. Their own names start with the member's ID, which is all
 * that fits into the 15 characters that {@code top -H} shows. Only a thread itself can change the
 * name that the kernel has, so this is called from Ratis's callbacks. Thread-safe.
 */
public final class RatisThreadNames {
  private static final Map<String, String> NAMES =
      Map.of(
          "-SegmentedRaftLogWorker", "raft-log",
          "-LeaderStateImpl", "raft-commit",
          "-StateMachineUpdater", "raft-apply",
          "-LogAppenderDaemon", "raft-heartbeat",
          "-server-thread", "raft-respond");

  private static final ThreadLocal<String> NAME = ThreadLocal.withInitial(RatisThreadNames::rename);

  private RatisThreadNames() {}

  /** Renames the calling thread if it is one of Ratis's. Cheap after its first call. */
  public static void renameCurrent() {
    var _ = NAME.get();
  }

  private static String rename() {
    Thread thread = Thread.currentThread();
    NAMES.forEach((part, name) -> {
      if (thread.getName().contains(part)) {
        thread.setName(name);
      }
    });
    return thread.getName();
  }
}
