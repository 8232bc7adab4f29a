package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/** Sends log entries to this member's own Ratis server. Thread-safe. */
final class LocalRaftClient {
  private final RaftServer server;
  private final RaftGroupId group;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  @FunctionalInterface
  interface Request {
    CompletableFuture<RaftClientReply> send() throws IOException;
  }

  LocalRaftClient(RaftServer server, RaftGroupId group) {
    this.server = server;
    this.group = group;
  }

  /** Appends an entry to the local log if this member is the leader in the given term. */
  CompletableFuture<ProposalResult> append(RaftServer.Division division, byte[] entry, long term) {
    DivisionInfo info = division.getInfo();
    if (!info.isLeader() || !info.isLeaderReady() || info.getCurrentTerm() != term) {
      return CompletableFuture.completedFuture(ProposalResult.NOT_PROPOSED);
    }
    ProposalMessage message = new ProposalMessage(entry);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(server.getId())
            .setGroupId(group)
            .setCallId(calls.incrementAndGet())
            .setMessage(message)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    // Submit to the division directly. The server would hand the request to another thread and
    // wait.
    return reply(
            () -> ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request))
        .handle((reply, failure) -> {
          if (failure == null && reply.isSuccess()) {
            return ProposalResult.COMMITTED;
          }
          return message.mayBeInLog() ? ProposalResult.UNKNOWN : ProposalResult.NOT_PROPOSED;
        });
  }

  static RaftServer.Division division(RaftServer server, RaftGroupId group) {
    try {
      return server.getDivision(group);
    } catch (IOException e) {
      throw new IllegalStateException("the raft group is closed", e);
    }
  }

  /** Sends a request and converts a synchronous failure into a failed future. */
  static CompletableFuture<RaftClientReply> reply(Request request) {
    try {
      return request.send();
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
