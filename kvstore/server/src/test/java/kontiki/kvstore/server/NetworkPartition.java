package kontiki.kvstore.server;

import java.time.Duration;
import java.util.Objects;
import kontiki.kvstore.server.raft.RaftSettings;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * Isolates one in-process member. Raft messages in both directions hang, as if packets were
 * dropped, until the partition is healed.
 */
public final class NetworkPartition implements AutoCloseable {
  /**
   * The others elect a leader after 1 to 1.5 election timeouts, and the old leader notices after
   * 1.5. A long timeout keeps two leaders for longer, even on a busy host.
   */
  public static final RaftSettings SLOW_FAILURE_DETECTION =
      new RaftSettings(
          RaftSettings.DEFAULT.heartbeat(),
          Duration.ofSeconds(4),
          RaftSettings.DEFAULT.firstElection(),
          RaftSettings.DEFAULT.maxEntryBytes(),
          RaftSettings.DEFAULT.flushEntries(),
          RaftSettings.DEFAULT.retainedEntries());

  private static final Object CHANGED = new Object();
  private static volatile @Nullable String isolated;

  NetworkPartition() {
    CodeInjectionForTesting.put(
        "PeerTransport.received",
        (local, remote, arguments) -> {
          hang(Objects.toString(local), Objects.toString(remote));
          return false;
        });
  }

  private static void hang(String local, String remote) {
    String victim = isolated;
    if (victim == null || local.equals(victim) == remote.equals(victim)) {
      return;
    }
    synchronized (CHANGED) {
      try {
        while (victim.equals(isolated)) {
          CHANGED.wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  void isolate(@Nullable String peerId) {
    synchronized (CHANGED) {
      isolated = peerId;
      CHANGED.notifyAll();
    }
  }

  void heal() {
    isolate(null);
  }

  @Override
  public void close() {
    heal();
  }
}
