package kontiki.kvstore.server.raft;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/**
 * Stops the thread with which Ratis makes a leader step down after a pause of its process. That
 * also hits a cluster's only member, and restarts its leases. In a larger cluster, the followers
 * replace a paused leader anyway.
 */
final class RatisPauseMonitor {
  private RatisPauseMonitor() {}

  /** Must be called after the server has started. */
  static void stop(RaftServer server) {
    try {
      // The only setting for this also delays the next election of a leader that lost its quorum.
      Field monitor = server.getClass().getDeclaredField("pauseMonitor");
      monitor.setAccessible(true);
      ((JvmPauseMonitor) monitor.get(server)).stop();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis has no RaftServerProxy.pauseMonitor", e);
    }
  }
}
