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
import kontiki.kvstore.server.Side;

/** Clears both servers between scripts and brings them to the same revision. */
final class Clean {
  private Clean() {}

  static void both(Side.Pair pair) {
    long target = Math.max(emptied(pair.etcd()), emptied(pair.store())) + 2;
    for (Side side : pair.both()) {
      KVBlockingStub kv = KVGrpc.newBlockingStub(side.channel(1));
      PutRequest filler = PutRequest.newBuilder().setKey(KeyRange.ZERO).build();
      long revision = 0;
      while (revision < target - 1) {
        revision = kv.put(filler).getHeader().getRevision();
      }
      long last = emptied(side);
      if (last != target) {
        throw new AssertionError(side + " is at " + last + ", not at " + target);
      }
    }
  }

  private static long emptied(Side side) {
    LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(side.channel(1));
    for (LeaseStatus lease :
        leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      var unused = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
    }
    KeyRange all = KeyRange.all();
    return KVGrpc.newBlockingStub(side.channel(1))
        .deleteRange(
            DeleteRangeRequest.newBuilder().setKey(all.key()).setRangeEnd(all.end()).build())
        .getHeader()
        .getRevision();
  }
}
