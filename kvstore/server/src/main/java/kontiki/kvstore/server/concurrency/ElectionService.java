package kontiki.kvstore.server.concurrency;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.BiConsumer;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.CampaignRequest;
import kontiki.kvstore.api.pb.CampaignResponse;
import kontiki.kvstore.api.pb.ElectionGrpc;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.LeaderKey;
import kontiki.kvstore.api.pb.LeaderRequest;
import kontiki.kvstore.api.pb.LeaderResponse;
import kontiki.kvstore.api.pb.ProclaimRequest;
import kontiki.kvstore.api.pb.ProclaimResponse;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.ResignRequest;
import kontiki.kvstore.api.pb.ResignResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.server.concurrency.LockWaitQueue.Waiter;
import kontiki.kvstore.server.watch.WatchHub;

/**
 * Implements elections. The candidate with the oldest key under the prefix is the leader, and that
 * key holds the proclaimed value. Thread-safe.
 */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
  private static final String NOT_LEADER = "election: not leader";

  private final LocalKvClient store;
  private final LockWaitQueue waitQueue;
  private final BlockingRpcRunner calls;
  private final WatchHub hub;

  ElectionService(
      LocalKvClient store, LockWaitQueue waitQueue, BlockingRpcRunner calls, WatchHub hub) {
    this.store = store;
    this.waitQueue = waitQueue;
    this.calls = calls;
    this.hub = hub;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client) {
    calls.start(
        client,
        call -> {
          ByteString prefix = LockWaitQueue.prefix(request.getName());
          long lease = store.leaseOrGrant(request.getLease());
          ByteString key = LockWaitQueue.key(prefix, lease);
          TxnResponse enqueued =
              store.txn(
                  TxnRequest.newBuilder()
                      .addCompare(LocalKvClient.createdAt(key, 0))
                      .addSuccess(LocalKvClient.put(key, request.getValue(), lease))
                      .addFailure(LocalKvClient.get(LockWaitQueue.singleKey(key))));
          ResponseHeader header = enqueued.getHeader();
          long created = header.getRevision();
          if (!enqueued.getSucceeded()) {
            KeyValue own = enqueued.getResponses(0).getResponseRange().getKvs(0);
            created = own.getCreateRevision();
            if (!own.getValue().equals(request.getValue())) {
              putLeaderValue(key, created, request.getValue(), lease);
            }
          }
          awaitLeadership(new Waiter(prefix, key, created), call);
          client.onNext(
              CampaignResponse.newBuilder()
                  .setHeader(header)
                  .setLeader(
                      LeaderKey.newBuilder()
                          .setName(request.getName())
                          .setKey(key)
                          .setRev(created)
                          .setLease(lease))
                  .build());
          client.onCompleted();
        });
  }

  /** Waits to be elected, and withdraws the candidate if its client disconnects. */
  private void awaitLeadership(Waiter own, LockOrElectionCall call) {
    try {
      if (waitQueue.awaitTurn(own, call) == null) {
        throw BlockingRpcRunner.recipeError(NOT_LEADER);
      }
      call.throwIfCanceled();
    } catch (StatusRuntimeException e) {
      if (call.isCanceled()) {
        waitQueue.leave(own);
      }
      throw e;
    }
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
    BlockingRpcRunner.respond(
        client,
        () -> {
          requireLeader(request.hasLeader());
          LeaderKey leader = request.getLeader();
          long lease = store.leaseOrGrant(leader.getLease());
          return ProclaimResponse.newBuilder()
              .setHeader(
                  putLeaderValue(leader.getKey(), leader.getRev(), request.getValue(), lease))
              .build();
        });
  }

  private ResponseHeader putLeaderValue(
      ByteString key, long created, ByteString value, long lease) {
    TxnResponse result =
        store.txn(
            TxnRequest.newBuilder()
                .addCompare(LocalKvClient.createdAt(key, created))
                .addSuccess(LocalKvClient.put(key, value, lease)));
    if (!result.getSucceeded()) {
      throw BlockingRpcRunner.recipeError(NOT_LEADER);
    }
    return result.getHeader();
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> client) {
    BlockingRpcRunner.respond(
        client,
        () -> {
          requireLeader(request.hasLeader());
          LeaderKey leader = request.getLeader();
          return ResignResponse.newBuilder()
              .setHeader(store.deleteCreatedAt(leader.getKey(), leader.getRev()).getHeader())
              .build();
        });
  }

  private static void requireLeader(boolean hasLeader) {
    if (!hasLeader) {
      throw BlockingRpcRunner.recipeError("\"leader\" field must be provided");
    }
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    BlockingRpcRunner.respond(
        client,
        () -> {
          RangeResponse found =
              store.range(LocalKvClient.first(LockWaitQueue.prefix(request.getName())));
          if (found.getKvsCount() == 0) {
            throw BlockingRpcRunner.recipeError("election: no leader");
          }
          return response(found.getHeader(), found.getKvs(0));
        });
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    calls.start(
        client,
        call -> {
          BiConsumer<ResponseHeader, KeyValue> send =
              (header, leader) -> {
                call.awaitWritable();
                client.onNext(response(header, leader));
              };
          ByteString prefix = LockWaitQueue.prefix(request.getName());
          while (true) {
            RangeResponse found = store.range(LocalKvClient.first(prefix));
            long next = found.getHeader().getRevision() + 1;
            if (found.getKvsCount() == 0) {
              awaitCandidate(prefix, next, call);
            } else {
              send.accept(found.getHeader(), found.getKvs(0));
              followLeader(found.getKvs(0).getKey(), next, call, send);
            }
          }
        });
  }

  /** Blocks until there may be a leader. */
  private void awaitCandidate(ByteString prefix, long from, LockOrElectionCall call) {
    KeyRange range = KeyRange.prefix(prefix);
    try (LocalWatch feed = new LocalWatch(hub).watch(range.key(), range.end(), from)) {
      WatchResponse update = feed.next(call);
      while (!update.getCanceled() && update.getEventsCount() == 0) {
        update = feed.next(call);
      }
    }
  }

  /** Sends each value that the leader proclaims until its key is deleted. */
  private void followLeader(
      ByteString key,
      long from,
      LockOrElectionCall call,
      BiConsumer<ResponseHeader, KeyValue> send) {
    try (LocalWatch feed = new LocalWatch(hub).watch(key, ByteString.EMPTY, from)) {
      while (true) {
        WatchResponse update = feed.next(call);
        for (Event event : update.getEventsList()) {
          if (event.getType() == Event.EventType.DELETE) {
            return;
          }
          send.accept(update.getHeader(), event.getKv());
        }
        if (update.getCanceled()) {
          return;
        }
      }
    }
  }

  private static LeaderResponse response(ResponseHeader header, KeyValue leader) {
    return LeaderResponse.newBuilder().setHeader(header).setKv(leader).build();
  }
}
