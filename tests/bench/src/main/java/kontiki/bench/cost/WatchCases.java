package kontiki.bench.cost;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kontiki.bench.cost.CostCase.Effect;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.WatchCancelRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchProgressRequest;
import kontiki.kvstore.api.pb.WatchRequest;

/** Generates the cases of watchers. The size of the state is their number. Stateless. */
final class WatchCases {
  /**
   * The watchers of a case. If they are shared, all cover key 0; otherwise, each has its own key.
   */
  private record Watchers(
      String kind, boolean shared, boolean oneStream, WatchCreateRequest options) {
    static Watchers draw(CaseDraws draws, String kind, boolean shared) {
      var options = WatchCreateRequest.newBuilder().setPrevKv(draws.oneIn(2));
      options.setProgressNotify(draws.oneIn(4)).setFragment(draws.oneIn(4));
      if (draws.oneIn(3)) {
        options.addFiltersValue(draws.oneOf(List.of(0, 1)));
      }
      return new Watchers(kind, shared, draws.oneIn(2), options.build());
    }

    WatchRequest.Builder request(int index, long startRevision) {
      ByteString key = CostClient.key(shared ? 0 : index);
      var request = options.toBuilder().setKey(key).setStartRevision(startRevision);
      switch (kind) {
        case "prefix" -> request.setRangeEnd(KeyRange.prefixEnd(key));
        // No two of these ranges are equal, even if they overlap.
        case "range" -> request.setRangeEnd(key.concat(CostClient.key(index)));
        default -> {}
      }
      return WatchRequest.newBuilder().setCreateRequest(request);
    }

    void send(CostClient client, long startRevision) {
      for (int i = 0; i < client.size; i++) {
        client.watches.send(oneStream ? 0 : i, request(i, startRevision));
      }
    }

    void create(CostClient client) throws InterruptedException {
      send(client, 0);
      for (int i = 0; i < client.size; i++) {
        client.watches.next();
      }
    }

    /** Returns how many events a watcher gets for one put and one deletion. */
    int events() {
      return 2 - options.getFiltersCount();
    }

    String describe() {
      return (shared ? " shared " : " distinct ")
          + kind
          + (oneStream ? " one-stream" : " many-streams")
          + CaseDraws.describe(options);
    }
  }

  private static final List<String> KINDS = List.of("key", "range", "prefix");

  private WatchCases() {}

  static List<CostCase> generate(CaseDraws draws) {
    var cases = new ArrayList<CostCase>();
    for (boolean shared : List.of(false, true)) {
      for (String kind : KINDS) {
        draws.addTo(cases, 1, () -> deliver(Watchers.draw(draws, kind, shared)));
        draws.addTo(cases, 1, () -> createAndCancel(Watchers.draw(draws, kind, shared)));
      }
      draws.addTo(cases, 2, () -> catchUp(Watchers.draw(draws, draws.oneOf(KINDS), shared)));
      draws.addTo(cases, 1, () -> progress(Watchers.draw(draws, draws.oneOf(KINDS), shared)));
    }
    return cases;
  }

  private static CostCase deliver(Watchers watchers) {
    String name = "watch deliver" + watchers.describe();
    return new CostCase(
        name,
        Effect.WRITES,
        watchers::create,
        (client, i) -> {
          client.kv().put(client.put(CostClient.key(0), i).build());
          client.delete(KeyRange.single(CostClient.key(0)), false);
          return client.watches.awaitEvents(
              watchers.events() * (watchers.shared ? client.size : 1L), 0);
        });
  }

  private static CostCase createAndCancel(Watchers watchers) {
    String name = "watch create and cancel" + watchers.describe();
    return new CostCase(
        name,
        Effect.READS,
        watchers::create,
        (client, i) -> {
          client.watches.send(0, watchers.request(i % client.size, 0));
          var cancel =
              WatchCancelRequest.newBuilder().setWatchId(client.watches.next().getWatchId());
          client.watches.send(0, WatchRequest.newBuilder().setCancelRequest(cancel));
          return client.watches.next().getCanceled() ? 1 : 0;
        });
  }

  private static CostCase progress(Watchers watchers) {
    String name = "watch progress" + watchers.describe();
    return new CostCase(
        name,
        Effect.READS,
        watchers::create,
        (client, _) -> {
          var request = WatchProgressRequest.getDefaultInstance();
          client.watches.send(0, WatchRequest.newBuilder().setProgressRequest(request));
          return client.watches.next().getHeader().getRevision();
        });
  }

  /** All watchers start before a history in which each of their keys is written and deleted. */
  private static CostCase catchUp(Watchers watchers) {
    CostCase.SetUp writeHistory =
        client -> {
          client.delete(CostClient.ALL, false);
          client.pastRevision = client.revision() + 1;
          client.putKeys(client.size, _ -> 0);
          client.delete(CostClient.ALL, false);
        };
    String name = "watch catch-up" + watchers.describe();
    return new CostCase(
        name,
        Effect.WRITES,
        writeHistory,
        (client, _) -> {
          watchers.send(client, client.pastRevision);
          long size = client.watches.awaitEvents((long) watchers.events() * client.size, 0);
          client.watches.closeAll();
          return size;
        });
  }

  /** One watcher reads the whole history, up to a final put that it covers. */
  static CostCase history(KvCases.Span span, boolean prevKv) {
    CostCase.SetUp finalPut = client -> client.kv().put(client.put(CostClient.key(0), 0).build());
    String name = "watch history " + span + (prevKv ? " prev_kv" : "");
    return new CostCase(
        name,
        Effect.READS,
        finalPut,
        (client, _) -> {
          var request = WatchCreateRequest.newBuilder().setPrevKv(prevKv);
          request.setKey(span.range(0).key()).setRangeEnd(span.range(0).end());
          request.setStartRevision(client.compactedRevision + 1);
          client.watches.send(0, WatchRequest.newBuilder().setCreateRequest(request));
          long size =
              client.watches.awaitEvents(1, client.watches.next().getHeader().getRevision());
          client.watches.closeAll();
          return size;
        });
  }
}
