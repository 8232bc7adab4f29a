package kontiki.kvstore.server;

import java.time.Duration;
import kontiki.kvstore.server.raft.RaftSettings;
import picocli.CommandLine.Option;

/** Flags for elections and the raft log. */
final class RaftOptions {
  @Option(
      names = "--heartbeat-interval",
      paramLabel = "MS",
      description = "Raft heartbeat interval. Default: 100")
  long heartbeatMillis = 100;

  @Option(
      names = "--election-timeout",
      paramLabel = "MS",
      description = "Raft election timeout. Default: 1000")
  long electionMillis = 1000;

  @Option(
      names = "--snapshot-count",
      paramLabel = "N",
      description = "Log entries between flushes of the storage engine. Default: 10000")
  long snapshotCount = RaftSettings.DEFAULT.flushEntries();

  @Option(
      names = "--snapshot-catchup-entries",
      paramLabel = "N",
      description = "Log entries to keep for lagging members. Default: 5000")
  long catchUpEntries = RaftSettings.DEFAULT.retainedEntries();

  /** Returns the settings; throws StartException if the options conflict. */
  RaftSettings settings(int members, int maxRequestBytes) {
    // A single member has no peers to wait for.
    Duration firstElection =
        members == 1 ? Duration.ofMillis(20) : RaftSettings.DEFAULT.firstElection();
    if (snapshotCount < 0) {
      throw new EtcdMemberStartException("--snapshot-count must not be negative");
    }
    if (catchUpEntries < 0) {
      throw new EtcdMemberStartException("--snapshot-catchup-entries must not be negative");
    }
    try {
      return new RaftSettings(
          Duration.ofMillis(heartbeatMillis),
          Duration.ofMillis(electionMillis),
          firstElection,
          Math.max(RaftSettings.DEFAULT.maxEntryBytes(), 2 * maxRequestBytes),
          snapshotCount == 0 ? RaftSettings.DEFAULT.flushEntries() : snapshotCount,
          catchUpEntries);
    } catch (IllegalArgumentException e) {
      throw new EtcdMemberStartException("--election-timeout: " + e.getMessage(), e);
    }
  }
}
