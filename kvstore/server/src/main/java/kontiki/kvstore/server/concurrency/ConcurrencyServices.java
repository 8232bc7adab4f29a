package kontiki.kvstore.server.concurrency;

import kontiki.kvstore.api.pb.KVGrpc.KVImplBase;
import kontiki.kvstore.api.pb.LeaseGrpc.LeaseImplBase;
import kontiki.kvstore.server.watch.WatchHub;

/**
 * The lock and election services, which share one limit on blocked calls.
 *
 * @param lock implements v3lockpb
 * @param election implements v3electionpb
 */
public record ConcurrencyServices(LockService lock, ElectionService election) {
  /**
   * @param kv called in the caller's gRPC context, so the caller needs the usual KV permissions
   * @param leases grants a lease if the caller provides none
   */
  public static ConcurrencyServices of(KVImplBase kv, LeaseImplBase leases, WatchHub hub) {
    LocalKvClient store = new LocalKvClient(kv, leases);
    LockWaitQueue waitQueue = new LockWaitQueue(store, hub);
    BlockingRpcRunner calls = new BlockingRpcRunner(BlockingRpcRunner.LIMIT);
    return new ConcurrencyServices(
        new LockService(store, waitQueue, calls),
        new ElectionService(store, waitQueue, calls, hub));
  }
}
