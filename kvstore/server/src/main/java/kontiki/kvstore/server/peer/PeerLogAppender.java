package kontiki.kvstore.server.peer;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.server.telemetry.RatisThreadNames;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.LifeCycle;

/**
 * Connects a {@link FollowerReplicator} to Ratis and to the peer connections. The thread that Ratis
 * gives each appender only drives heartbeats and checks whether the follower needs a snapshot.
 */
final class PeerLogAppender extends RatisFollowerProgress implements FollowerReplicator.Connection {
  private static final long SNAPSHOT_RETRY_MILLIS = 100;

  private final PeerTransportContext network;
  private final long member;
  private final SnapshotOffer snapshot = new SnapshotOffer(this);
  private final LateHeartbeatDetector heartbeats;
  private final FollowerReplicator replicator;

  PeerLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      PeerTransportContext network) {
    super(server, state, follower);
    this.network = network;
    this.member = PeerTransport.idOf(follower.getId());
    // Ratis sends a heartbeat after half an election timeout without other messages.
    this.heartbeats =
        new LateHeartbeatDetector(
            TimeUnit.MILLISECONDS.toNanos(server.properties().minRpcTimeoutMs() / 2),
            network.connections().traffic().lateHeartbeats());
    this.replicator =
        new FollowerReplicator(member, this, this, network.commits(), network.limits().response());
  }

  @Override
  public void start() {
    replicator.start();
    super.start();
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    replicator.stop();
    return super.stopAsync();
  }

  /** Signals that there may be something to send. Cheap; repeated calls are coalesced. */
  @Override
  public void notifyLogAppender() {
    LearnerCatchUpMarker.markIfJoined(getServer(), getLeaderState(), getFollower());
    replicator.wake();
  }

  @Override
  public void run() throws InterruptedException {
    RatisThreadNames.renameCurrent();
    while (isRunning()) {
      snapshot.sendIfNeeded();
      notifyLogAppender();
      getLeaderState().checkHealth(getFollower());
      long wait = Math.max(1, getHeartbeatWaitTimeMs());
      getEventAwaitForSignal()
          .await(
              snapshot.isNeeded() ? Math.min(wait, SNAPSHOT_RETRY_MILLIS) : wait,
              TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public boolean needsSnapshot() {
    if (snapshot.isNeeded()) {
      return true;
    }
    boolean purged = getFollower().getNextIndex() < getRaftLog().getStartIndex();
    if (purged) {
      getEventAwaitForSignal().signal();
    }
    return purged;
  }

  @Override
  public void markInstalling() {
    snapshot.markInstalling();
    getEventAwaitForSignal().signal();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    network.connections().execute(task);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    network.connections().schedule(delay, task);
  }

  @Override
  public boolean isWritable() {
    return network.connections().isWritable(member);
  }

  @Override
  public CompletableFuture<ByteBuffer> call(AppendEntriesRequestProto request) {
    heartbeats.recordSend(System.nanoTime());
    return network.connections().call(member, PeerFrameType.APPEND, request.toByteArray());
  }

  @Override
  public void sendOneWay(AppendEntriesRequestProto request) {
    network.connections().sendOneWay(member, PeerFrameType.COMMITTED, request.toByteArray());
  }
}
