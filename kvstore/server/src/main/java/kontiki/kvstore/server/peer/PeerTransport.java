package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLSession;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.telemetry.RatisThreadNames;
import kontiki.pki.transport.FrameConnection;
import kontiki.pki.transport.FrameHandler;
import kontiki.pki.transport.FrameServer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements Ratis's server RPC over peer frames: serves requests from other members and sends
 * requests to them. Appends are handled on the event loop in arrival order; anything that may block
 * runs in the background. Thread-safe.
 */
final class PeerTransport implements RaftServerRpc, FrameHandler {
  private static final Logger LOG = LoggerFactory.getLogger(PeerTransport.class);

  private final RaftServer server;
  private final PeerTransportContext network;
  private final RpcType type;
  private final AppendReceiver appends = new AppendReceiver();

  /**
   * Serializes InstallSnapshot requests, which a leader may retry while the first is still being
   * handled. Ratis would otherwise write its configuration twice concurrently through the same
   * temporary file, and a crash could leave a partial or mixed configuration.
   */
  private final ReentrantLock installLock = new ReentrantLock();

  /**
   * Serializes appends and votes. Ratis checks the term of an append under its own lock, but
   * changes the log after releasing it. A vote or another leader's append must not come in between.
   */
  private final ReentrantLock termLock = new ReentrantLock();

  private @Nullable FrameServer listener;

  PeerTransport(RaftServer server, PeerTransportContext network, RpcType type) {
    this.server = server;
    this.network = network;
    this.type = type;
  }

  @Override
  public synchronized void start() throws IOException {
    listener =
        FrameServer.start(
            "peer-in",
            network.endpoint().listen(),
            network.endpoint().identity(),
            network.limits().maxFrameBytes(),
            this);
  }

  @Override
  public synchronized InetSocketAddress getInetSocketAddress() {
    if (listener != null) {
      return listener.address();
    }
    return network.endpoint().listen().getFirst() instanceof InetSocketAddress address
        ? address
        : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  @Override
  public synchronized void close() {
    if (listener != null) {
      listener.close();
    }
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      network.connections().addIfAbsent(idOf(peer.getId()), peer.getAddress());
    }
  }

  /** Does nothing: connections reconnect automatically. */
  @Override
  public void handleException(RaftPeerId member, Exception failure, boolean reconnect) {}

  static long idOf(RaftPeerId member) {
    return Long.parseUnsignedLong(member.toString(), 16);
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    checkMayCampaign();
    return sendAndWait(
        PeerFrameType.VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return sendAndWait(
        PeerFrameType.STAND,
        request.getServerRequest(),
        request,
        StartLeaderElectionReplyProto.parser());
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return sendAndWait(
        PeerFrameType.APPEND,
        request.getServerRequest(),
        request,
        AppendEntriesReplyProto.parser());
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return sendAndWait(
        PeerFrameType.SNAPSHOT,
        request.getServerRequest(),
        request,
        InstallSnapshotReplyProto.parser());
  }

  private <T> T sendAndWait(
      PeerFrameType call, RaftRpcRequestProto header, MessageLite request, Parser<T> response)
      throws IOException {
    long member = idOf(RaftPeerId.valueOf(header.getReplyId()));
    try {
      return parse(
          network
              .connections()
              .call(member, call, request.toByteArray())
              .get(network.limits().response().toMillis(), TimeUnit.MILLISECONDS),
          response);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the response to " + call);
    } catch (ExecutionException e) {
      throw new IOException(call + ": " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException(call + ": no response within " + network.limits().response(), e);
    }
  }

  /** Parses a message without copying: its fields alias {@code bytes}. */
  static <T> T parse(ByteBuffer bytes, Parser<T> parser) throws IOException {
    var in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true);
    return parser.parseFrom(in);
  }

  @Override
  public CompletableFuture<Boolean> admit(FrameConnection connection, SSLSession session) {
    return network.endpoint().addresses().admit(connection.remote(), session);
  }

  @Override
  public void received(FrameConnection connection, byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    byte code = in.get();
    long requestId = in.getLong();
    CompletableFuture<byte[]> response;
    try {
      response = dispatch(PeerFrameType.of(code), in);
    } catch (IOException | RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    var _ =
        response.whenComplete((bytes, failure) -> {
          if (failure == null) {
            if (requestId != PeerFrameType.NO_RESPONSE) {
              connection.send(PeerFrameType.RESPONSE.header(requestId), bytes);
            }
          } else {
            Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                    ? failure.getCause()
                    : failure;
            LOG.debug("peer request failed remote={} kind={}", connection.remote(), code, cause);
            connection.send(
                PeerFrameType.FAILED.header(requestId),
                cause.toString().getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  @Override
  public void closed(FrameConnection connection) {
    network.handlers().onConnectionClosed().run();
  }

  private CompletableFuture<byte[]> dispatch(PeerFrameType call, ByteBuffer body)
      throws IOException {
    return switch (call) {
      case APPEND, COMMITTED -> {
        AppendEntriesRequestProto request = parse(body, AppendEntriesRequestProto.parser());
        checkRecipient(request.getServerRequest());
        checkParticipating();
        ByteString leader = request.getServerRequest().getRequestorId();
        PeerTraffic.ByteCounters bytes = traffic(idOf(RaftPeerId.valueOf(leader)), body);
        ElectionTimerStopper.stopBefore(request, server);
        yield appends
            .receive(request, append -> withLock(termLock, () -> server.appendEntriesAsync(append)))
            .thenApply(reply -> countSent(bytes, encodeAppendReply(reply)));
      }
      case VOTE -> {
        RequestVoteRequestProto request = parse(body, RequestVoteRequestProto.parser());
        checkRecipient(request.getServerRequest());
        yield runBlocking(() -> {
          RequestVoteReplyProto reply = withLock(termLock, () -> server.requestVote(request));
          network.elections().beforeVote().run();
          return reply;
        });
      }
      case STAND -> {
        StartLeaderElectionRequestProto request =
            parse(body, StartLeaderElectionRequestProto.parser());
        checkRecipient(request.getServerRequest());
        checkMayCampaign();
        yield runBlocking(() -> withLock(termLock, () -> server.startLeaderElection(request)));
      }
      case SNAPSHOT -> {
        InstallSnapshotRequestProto request = parse(body, InstallSnapshotRequestProto.parser());
        checkRecipient(request.getServerRequest());
        checkParticipating();
        yield runBlocking(() -> withLock(installLock, () -> server.installSnapshot(request)));
      }
      case REQUEST -> {
        long cluster = body.getLong();
        long member = body.getLong();
        long sender = body.getLong();
        if (member != 0 && member != network.member()) {
          throw new IOException("the request is addressed to another member or cluster");
        }
        if (cluster != network.cluster()) {
          yield CompletableFuture.completedFuture(
              network
                  .handlers()
                  .otherGroup()
                  .apply(cluster, body.slice())
                  .orElseThrow(() ->
                      new IOException("the request is addressed to another member or cluster")));
        }
        PeerTraffic.ByteCounters bytes = traffic(sender, body);
        yield network
            .handlers()
            .request()
            .apply(sender, body.slice())
            .thenApply(reply -> countSent(bytes, reply));
      }
      case CLUSTER ->
          CompletableFuture.completedFuture(
              ByteBuffer.allocate(Long.BYTES).putLong(network.cluster()).array());
      case PING -> CompletableFuture.completedFuture(new byte[0]);
      case RESPONSE, FAILED ->
          throw new IOException("received a response frame instead of a request");
    };
  }

  private PeerTraffic.ByteCounters traffic(long from, ByteBuffer request) {
    PeerTraffic.ByteCounters bytes = network.connections().traffic().forSender(from);
    bytes.received().add(request.limit());
    return bytes;
  }

  private static byte[] countSent(PeerTraffic.ByteCounters bytes, byte[] reply) {
    bytes.sent().add(reply.length);
    return reply;
  }

  private static byte[] encodeAppendReply(AppendEntriesReplyProto reply) {
    RatisThreadNames.renameCurrent();
    if (reply.getMatchIndex() >= 0) {
      Failpoints.hit(Failpoint.RAFT_BEFORE_FOLLOWER_SEND);
    }
    return reply.toByteArray();
  }

  /** Prevents a member that reuses another member's address from responding on its behalf. */
  private void checkRecipient(RaftRpcRequestProto header) throws IOException {
    // Lets tests hold back the messages between members of one process.
    CodeInjectionForTesting.execute(
        "PeerTransport.received", server.getId(), RaftPeerId.valueOf(header.getRequestorId()));
    ByteString recipient = header.getReplyId();
    if (idOf(RaftPeerId.valueOf(recipient)) != network.member()) {
      throw new IOException("the request is addressed to member " + recipient.toStringUtf8());
    }
  }

  /**
   * Rejects requests until this member participates in Raft. Vote requests wait instead, because
   * the candidate would otherwise lose the election.
   */
  private void checkParticipating() throws IOException {
    if (!network.elections().participating().getAsBoolean()) {
      throw new IOException("no peer has confirmed yet that this member is new");
    }
  }

  /** An unhealthy member still votes, but it requests no votes and refuses a transfer. */
  private void checkMayCampaign() throws IOException {
    if (!network.elections().mayCampaign().getAsBoolean()) {
      throw new IOException("this member is unhealthy and must not become the leader");
    }
  }

  @FunctionalInterface
  private interface BlockingCall<T> {
    T run() throws IOException;
  }

  private static <T> T withLock(ReentrantLock lock, BlockingCall<T> work) throws IOException {
    lock.lock();
    try {
      return work.run();
    } finally {
      lock.unlock();
    }
  }

  private CompletableFuture<byte[]> runBlocking(BlockingCall<MessageLite> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.run().toByteArray();
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        network.background());
  }
}
