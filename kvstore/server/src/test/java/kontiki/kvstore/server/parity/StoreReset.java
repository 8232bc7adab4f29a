package kontiki.kvstore.server.parity;

import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KVGrpc.KVBlockingStub;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseGrpc.LeaseBlockingStub;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.LeaseStatus;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.server.ParityCluster;

/** Clears both servers between scripts and brings them to the same revision. */
final class StoreReset {
  private StoreReset() {}

  static void resetBoth(ParityCluster.Pair pair) {
    long target = Math.max(clear(pair.etcd()), clear(pair.store())) + 2;
    for (ParityCluster side : pair.both()) {
      KVBlockingStub kv = KVGrpc.newBlockingStub(side.channel(1));
      PutRequest filler = PutRequest.newBuilder().setKey(KeyRange.ZERO).build();
      long revision = 0;
      while (revision < target - 1) {
        revision = kv.put(filler).getHeader().getRevision();
      }
      long last = clear(side);
      if (last != target) {
        throw new AssertionError(side + " is at " + last + ", not at " + target);
      }
    }
  }

  private static long clear(ParityCluster side) {
    LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(side.channel(1));
    for (LeaseStatus lease :
        leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
    }
    KeyRange all = KeyRange.all();
    return KVGrpc.newBlockingStub(side.channel(1))
        .deleteRange(
            DeleteRangeRequest.newBuilder().setKey(all.key()).setRangeEnd(all.end()).build())
        .getHeader()
        .getRevision();
  }
}
