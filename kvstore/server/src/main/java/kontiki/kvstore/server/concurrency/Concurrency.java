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
public record Concurrency(LockService lock, ElectionService election) {
  /**
   * @param kv called in the caller's gRPC context, so the caller needs the usual KV permissions
   * @param leases grants a lease if the caller provides none
   */
  public static Concurrency of(KVImplBase kv, LeaseImplBase leases, WatchHub hub) {
    LocalStore store = new LocalStore(kv, leases);
    WaitingLine line = new WaitingLine(store, hub);
    WaitingCalls calls = new WaitingCalls(WaitingCalls.LIMIT);
    return new Concurrency(
        new LockService(store, line, calls), new ElectionService(store, line, calls, hub));
  }
}
