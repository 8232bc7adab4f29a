package kontiki.kvstore.server.raft;

import java.io.IOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Cleans up a Ratis server that failed to bind its port. It has already opened its log, but Ratis
 * treats it as never started, closes nothing and leaves the log locked.
 */
final class RatisBindFailureCleanup {
  private RatisBindFailureCleanup() {}

  /** Closes the log of a server that failed to start. Does nothing for any other server. */
  static void close(RaftServer server, RaftGroupId group) throws IOException {
    if (server.getLifeCycleState() != LifeCycle.State.NEW) {
      return;
    }
    RaftServer.Division opened;
    try {
      opened = server.getDivision(group);
    } catch (IOException e) {
      // The log could not be opened, and the caller of start already has the error.
      return;
    }
    opened.close();
  }
}
