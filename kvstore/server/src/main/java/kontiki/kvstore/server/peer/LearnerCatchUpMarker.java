package kontiki.kvstore.server.peer;

import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/**
 * Marks a learner as caught up once it is in the Raft configuration. Ratis does this only for new
 * voters, and treats a learner as still joining for the rest of the leader's term, even after its
 * promotion. Every later addition then fails while that member is down, and a failed addition stops
 * the replication to it for good.
 */
final class LearnerCatchUpMarker {
  private LearnerCatchUpMarker() {}

  /** Must be called when the leader has appended a configuration. Cheap otherwise. */
  static void markIfJoined(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    if (leader.isFollowerBootstrapping(follower)
        && server.getRaftConf().getPeer(follower.getId(), RaftPeerRole.LISTENER) != null) {
      try {
        // Ratis has no public method for this.
        Method catchUp = follower.getClass().getDeclaredMethod("catchUp");
        catchUp.setAccessible(true);
        catchUp.invoke(follower);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this version of Ratis has no FollowerInfoImpl.catchUp()", e);
      }
    }
  }
}
