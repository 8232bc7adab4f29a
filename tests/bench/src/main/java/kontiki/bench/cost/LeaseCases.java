package kontiki.bench.cost;

import java.util.ArrayList;
import java.util.List;
import kontiki.bench.cost.CostCase.Effect;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;

/** Generates the cases of leases. Stateless. */
final class LeaseCases {
  private static final long UNUSED_ID = Long.MAX_VALUE;

  private LeaseCases() {}

  static List<CostCase> generate(CaseDraws draws) {
    var cases = new ArrayList<CostCase>();
    for (boolean keys : List.of(false, true)) {
      var request =
          LeaseTimeToLiveRequest.newBuilder().setID(CostClient.LEASE).setKeys(keys).build();
      cases.add(
          new CostCase(
              "lease time-to-live" + (keys ? " keys" : ""),
              Effect.READS,
              (client, _) -> {
                var response = client.leases().leaseTimeToLive(request);
                return response.getGrantedTTL() + response.getKeysCount();
              }));
    }
    cases.add(
        new CostCase(
            "lease list",
            Effect.READS,
            (client, _) ->
                client
                    .leases()
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesCount()));
    cases.add(
        new CostCase(
            "lease keep-alive", Effect.READS, (client, _) -> client.keepAlive(CostClient.LEASE)));
    cases.add(KvCases.snapshot());
    cases.add(
        new CostCase(
            "lease grant and revoke",
            Effect.WRITES,
            (client, _) -> {
              long ttl = client.grant(UNUSED_ID);
              client.revoke(UNUSED_ID);
              return ttl;
            }));
    draws.addTo(cases, 2, () -> KvCases.drawPut(draws));
    cases.add(
        new CostCase(
            "lease revoke with keys",
            Effect.DESTROYS,
            (client, _) -> {
              client.revoke(CostClient.LEASE);
              return client.revision();
            }));
    draws.addTo(cases, 1, () -> KvCases.deleteAll(draws.oneIn(2)));
    return cases;
  }
}
