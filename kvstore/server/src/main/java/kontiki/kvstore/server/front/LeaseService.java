package kontiki.kvstore.server.front;

import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseLeasesResponse;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.LeaseRevokeResponse;
import kontiki.kvstore.api.pb.LeaseStatus;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.mvcc.Access;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.LeaseTable;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.auth.AuthInterceptor;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.memory.CallMemory;
import kontiki.kvstore.server.memory.ClientMemory;
import kontiki.kvstore.server.memory.LeaseMemory;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;

/**
 * Implements the Lease API. Grants and revocations go through the raft log. Renewals and TTL
 * queries are served by the leader, and other members forward them. Calls may block.
 */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
  private static final long NOT_LEADER = Lessor.NOT_LEADER;
  private static final long LEADER_TIMEOUT_SECONDS = 5;
  private static final long RETRY_MILLIS = 50;

  /** An estimate of the heap that each lease needs in a list. */
  private static final long LEASE_STATUS_BYTES = 80;

  private final RaftNode node;
  private final AuthInterceptor authInterceptor;
  private final Lessor lessor;
  private final EtcdRequestLimits limits;
  private final SpaceQuota quota;
  private final ClientMemory memory;
  private final LongSupplier ids;

  /**
   * @param ids supplies positive lease IDs that no member has used
   */
  public LeaseService(
      RaftNode node,
      AuthInterceptor authInterceptor,
      Lessor lessor,
      EtcdRequestLimits limits,
      SpaceQuota quota,
      ClientMemory memory,
      LongSupplier ids) {
    this.memory = memory;
    this.node = node;
    this.authInterceptor = authInterceptor;
    this.lessor = lessor;
    this.limits = limits;
    this.quota = quota;
    this.ids = ids;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
    if (request.getTTL() > EtcdRequestLimits.MAX_LEASE_TTL_SECONDS) {
      client.onError(EtcdError.LEASE_TTL_TOO_LARGE.asException());
      return;
    }
    if (!memory.hasRoomForLasting(LeaseMemory.LEASE_BYTES)) {
      client.onError(memory.refuse().asException());
      return;
    }
    long id = request.getID() == 0 ? ids.getAsLong() : request.getID();
    long ttl = Math.max(request.getTTL(), limits.minLeaseTtlSeconds());
    GrpcResponses.respondWhenDone(
        authInterceptor.propose(new Command.LeaseGrant(id, ttl), quota::propose),
        LeaseGrantResponse.class,
        client);
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> client) {
    GrpcResponses.respondWhenDone(
        authInterceptor.propose(new Command.LeaseRevoke(request.getID()), quota::propose),
        LeaseRevokeResponse.class,
        client);
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> client) {
    return new StreamObserver<>() {
      private boolean failed;

      @Override
      public void onNext(LeaseKeepAliveRequest request) {
        if (failed) {
          return;
        }
        try {
          checkRenewal(request.getID());
          // Take the header first, so that a lease that expires at a later revision was renewed
          // before it.
          LeaseKeepAliveResponse.Builder response =
              LeaseKeepAliveResponse.newBuilder().setHeader(header()).setID(request.getID());
          long ttl = queryLeader(new PeerMessage.LeaseRenew(request.getID()));
          client.onNext(response.setTTL(ttl).build());
        } catch (RuntimeException e) {
          failed = true;
          GrpcResponses.fail(e, client);
        }
      }

      @Override
      public void onError(Throwable error) {
        failed = true;
      }

      @Override
      public void onCompleted() {
        if (!failed) {
          client.onCompleted();
        }
      }
    };
  }

  private void checkRenewal(long lease) {
    try (StoreView view = node.store().view()) {
      authInterceptor.userAccess(view).leaseWrites(lease);
    }
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> client) {
    GrpcResponses.respondWithinMemory(
        () -> {
          GrpcResponses.awaitBarrier(node.reads().barrier());
          LeaseTimeToLiveResponse.Builder response =
              LeaseTimeToLiveResponse.newBuilder().setHeader(header()).setID(request.getID());
          try (StoreView view = node.store().view()) {
            if (request.getKeys()) {
              authInterceptor.access(view).leaseReads(request.getID());
            }
            LeaseTable.Lease lease = view.lease(request.getID());
            if (lease == null) {
              return response.setTTL(-1).build();
            }
            long millis = queryLeader(new PeerMessage.LeaseRemaining(request.getID()));
            if (request.getKeys()) {
              response.addAllKeys(
                  view.leaseKeys(request.getID(), CallMemory.current()::requireResponse));
            }
            return response
                .setTTL(millis < 0 ? -1 : TimeUnit.MILLISECONDS.toSeconds(millis))
                .setGrantedTTL(lease.ttlSeconds())
                .build();
          }
        },
        node.background(),
        client);
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> client) {
    GrpcResponses.respondWithinMemory(
        () -> {
          GrpcResponses.awaitBarrier(node.reads().barrier());
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(header());
          try (StoreView view = node.store().view()) {
            Access access = authInterceptor.access(view);
            List<LeaseTable.Lease> leases = view.leases();
            CallMemory.current().requireResponse(leases.size() * LEASE_STATUS_BYTES);
            for (LeaseTable.Lease lease : leases) {
              access.leaseReads(lease.id());
              response.addLeases(LeaseStatus.newBuilder().setID(lease.id()));
            }
          }
          return response.build();
        },
        node.background(),
        client);
  }

  /**
   * Handles a local or forwarded lease request. Returns 8 bytes, as specified in {@link
   * PeerMessage}. May block.
   */
  public byte[] handle(PeerMessage message) {
    return ByteBuffer.allocate(Long.BYTES).putLong(handleAsLeader(message)).array();
  }

  private long handleAsLeader(PeerMessage message) {
    CompletableFuture<Long> query =
        switch (message) {
          case PeerMessage.LeaseRenew renew ->
              lessor.renewAsLeader(node::role, node.reads(), renew.id());
          case PeerMessage.LeaseRemaining remaining ->
              lessor.queryAsLeader(
                  node::role, node.reads(), () -> lessor.remainingMillis(remaining.id()));
          default -> throw new IllegalArgumentException("not a lease message: " + message);
        };
    try {
      long result = query.join();
      boolean mustRetry =
          result > 0
              && message instanceof PeerMessage.LeaseRenew renew
              && !lessor.checkpointRemoved(renew.id()).join();
      return mustRetry ? NOT_LEADER : result;
    } catch (CompletionException e) {
      throw e.getCause() instanceof RefusedException refused ? refused : e;
    }
  }

  /** Sends the request to the current leader, retrying until it responds or the timeout expires. */
  private long queryLeader(PeerMessage message) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LEADER_TIMEOUT_SECONDS);
    while (true) {
      RaftStatus role = node.role();
      long result = role.hasLeader() ? sendToLeader(role, message) : NOT_LEADER;
      if (result != NOT_LEADER) {
        return result;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new RefusedException(role.hasLeader() ? EtcdError.TIMEOUT : EtcdError.NO_LEADER);
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new RefusedException(EtcdError.CANCELED);
      }
    }
  }

  private long sendToLeader(RaftStatus role, PeerMessage message) {
    if (role.leader() == role.self()) {
      return handleAsLeader(message);
    }
    try {
      return node.request(role.leader(), message)
          .get(LEADER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .getLong();
    } catch (ExecutionException | TimeoutException e) {
      // The leader may be down; retry with the next one.
      return NOT_LEADER;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RefusedException(EtcdError.CANCELED);
    }
  }

  private ResponseHeader header() {
    StoreState state = node.store().state();
    return node.store().ids().header(state.revision(), state.appliedTerm());
  }
}
