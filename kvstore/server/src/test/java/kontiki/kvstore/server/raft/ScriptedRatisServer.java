package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import kontiki.kvstore.server.peer.FollowerProgress;
import kontiki.kvstore.server.peer.RatisFollowerProgress;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/**
 * A real Ratis server with the datastore's settings and no network: member 1 of three. The test
 * sends and receives its appends. It never times out, and wins every election that it starts.
 */
public final class ScriptedRatisServer implements AutoCloseable {
  public static final Duration ELECTION = Duration.ofHours(4);
  private static final String OWNER = "owner";

  public final RaftServer server;
  public final RaftServer.Division division;

  /** The server's appenders, by follower ID. */
  public final Map<Long, FollowerProgress> followers = new ConcurrentHashMap<>();

  private final RaftGroupId group = RaftGroupId.randomId();
  private final LocalRaftClient client;
  private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  public ScriptedRatisServer(Path directory, int maxEntriesPerRequest) throws IOException {
    RaftProperties properties =
        RatisProperties.of(
            directory, new RaftSettings(Duration.ZERO, ELECTION, ELECTION, 1 << 20, 1_000, 1_000));
    RaftConfigKeys.Rpc.setType(properties, new ScriptedRpc());
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, maxEntriesPerRequest);
    Parameters parameters = new Parameters();
    parameters.put(OWNER, this, ScriptedRatisServer.class);
    var peers =
        Stream.of("1", "2", "3").map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
    server =
        RaftServer.newBuilder()
            .setServerId(peers.getFirst().getId())
            .setGroup(RaftGroup.valueOf(group, peers))
            .setStateMachine(
                new BaseStateMachine() {
                  @Override
                  public CompletableFuture<Void> flush(long index) {
                    disk.join();
                    return disk;
                  }
                })
            .setProperties(properties)
            .setParameters(parameters)
            .setOption(RaftStorage.StartupOption.FORMAT)
            .build();
    server.start();
    division = server.getDivision(group);
    client = new LocalRaftClient(server, group);
  }

  /** The log is not synced until {@link #resumeDisk}. */
  public void stallDisk() {
    disk = new CompletableFuture<>();
  }

  public void resumeDisk() {
    disk.complete(null);
  }

  public RaftRpcRequestProto header(long sender) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(RaftPeerId.valueOf(Long.toString(sender)).toByteString())
        .setReplyId(server.getId().toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
        .build();
  }

  public CompletableFuture<ProposalResult> propose(byte[] entry, long term) {
    return client.append(division, entry, term);
  }

  @Override
  public void close() throws IOException {
    resumeDisk();
    server.close();
  }

  /** Ratis instantiates this class by name. */
  public static final class ScriptedRpc implements RpcType {
    @Override
    public String name() {
      return ScriptedRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      return new Factory(parameters.get(OWNER, ScriptedRatisServer.class));
    }
  }

  private record Factory(ScriptedRatisServer owner) implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return new ScriptedRpc();
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return (RaftServerRpc)
          Proxy.newProxyInstance(
              RaftServerRpc.class.getClassLoader(),
              new Class<?>[] {RaftServerRpc.class},
              (_, method, arguments) ->
                  switch (method.getName()) {
                    case "requestVote" -> grant((RequestVoteRequestProto) arguments[0]);
                    case "getRpcType" -> getRpcType();
                    default -> null;
                  });
    }

    private static RequestVoteReplyProto grant(RequestVoteRequestProto request) {
      return RequestVoteReplyProto.newBuilder()
          .setTerm(request.getCandidateTerm())
          .setLastEntry(request.getCandidateLastEntry())
          .setServerReply(
              RaftRpcReplyProto.newBuilder()
                  .setReplyId(request.getServerRequest().getReplyId())
                  .setSuccess(true))
          .build();
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return new RatisFollowerProgress(server, state, follower) {
        @Override
        public void run() throws InterruptedException {
          owner.followers.put(RaftMember.idOf(getFollowerId()), this);
          while (isRunning()) {
            getEventAwaitForSignal().await();
          }
        }

        @Override
        public boolean needsSnapshot() {
          return shouldNotifyToInstallSnapshot() != null;
        }

        @Override
        public void markInstalling() {
          throw new UnsupportedOperationException();
        }
      };
    }
  }
}
