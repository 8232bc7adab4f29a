package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/**
 * Stops Ratis's election timer thread on a learner, to avoid a deadlock. When a learner is
 * promoted, Ratis stops and joins that thread while holding the lock that the thread takes on every
 * timeout. If a timeout fires at that moment, the member hangs forever. Stopping the thread earlier
 * is safe, because it does nothing on a non-voting member.
 */
final class ElectionTimerStopper {
  private static final String THREAD_NAME_SUFFIX = "-FollowerState";

  /** The thread exits immediately, or as soon as it acquires the lock. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private ElectionTimerStopper() {}

  /** Must be called before Ratis handles a request that may promote this member. */
  static void stopBefore(AppendEntriesRequestProto request, RaftServer server) throws IOException {
    if (request.getEntriesList().stream().noneMatch(LogEntryProto::hasConfigurationEntry)) {
      return;
    }
    RaftGroupId group = RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
    RaftServer.Division division = server.getDivision(group);
    if (division.getInfo().isListener()) {
      stop(division.getMemberId().toString());
    }
  }

  /** Stops the timer of a member, identified by its Ratis name. */
  static void stop(String member) throws IOException {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals(member + THREAD_NAME_SUFFIX)) {
        thread.interrupt();
        try {
          thread.join(STOP_TIMEOUT);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted while stopping the election timer");
        }
      }
    }
  }
}
