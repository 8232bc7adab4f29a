package kontiki.bench.cost;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.bench.cost.CostCase.Effect;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.api.pb.TxnRequest;

/** Generates the cases that read and write keys, or maintain their history. Stateless. */
final class KvCases {
  /** The keys that a request covers: one, a hundredth of them, or all. */
  enum Span {
    KEY,
    GROUP,
    ALL;

    KeyRange range(int iteration) {
      return switch (this) {
        case KEY -> KeyRange.single(CostClient.key(iteration % CostClient.GROUPS));
        case GROUP -> CostClient.group(iteration);
        case ALL -> CostClient.ALL;
      };
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final List<Span> SPANS = List.of(Span.KEY, Span.GROUP, Span.ALL, Span.ALL);

  private KvCases() {}

  static List<CostCase> generate(CaseDraws draws) {
    var cases = new ArrayList<CostCase>();
    cases.add(range(Span.KEY, RangeRequest.newBuilder(), false));
    cases.add(range(Span.ALL, RangeRequest.newBuilder().setLimit(1), false));
    var last = RangeRequest.newBuilder().setLimit(1).setSortOrder(RangeRequest.SortOrder.DESCEND);
    cases.add(range(Span.ALL, last, false));
    cases.add(range(Span.ALL, RangeRequest.newBuilder().setCountOnly(true), false));
    cases.add(range(Span.ALL, RangeRequest.newBuilder().setKeysOnly(true), false));
    cases.add(range(Span.ALL, RangeRequest.newBuilder(), false));
    draws.addTo(cases, 5, () -> drawRange(draws, false));
    draws.addTo(cases, 1, () -> drawRange(draws, true));
    draws.addTo(cases, 2, () -> drawTxn(draws));
    draws.addTo(cases, 1, () -> drawPut(draws));
    cases.add(
        new CostCase(
            "hashkv",
            Effect.READS,
            (client, _) ->
                client.maintenance().hashKV(HashKVRequest.getDefaultInstance()).getHashRevision()));
    cases.add(
        new CostCase(
            "status",
            Effect.READS,
            (client, _) ->
                client.maintenance().status(StatusRequest.getDefaultInstance()).getErrorsCount()));
    cases.add(snapshot());
    draws.addTo(cases, 1, () -> WatchCases.history(Span.KEY, draws.oneIn(2)));
    draws.addTo(cases, 1, () -> WatchCases.history(Span.ALL, draws.oneIn(2)));
    cases.add(
        new CostCase(
            "put and delete key",
            Effect.WRITES,
            (client, i) -> {
              var key = Span.KEY.range(i).key().concat(ByteString.copyFromUtf8("/new"));
              client.kv().put(client.put(key, i).build());
              return client.delete(KeyRange.single(key), false).getDeleted();
            }));
    draws.addTo(cases, 1, () -> deleteAll(draws.oneIn(2)));
    cases.add(
        new CostCase(
            "compact physical",
            Effect.DESTROYS,
            (client, _) -> {
              client
                  .kv()
                  .put(client.put(CostClient.key(0), 0).build()); // The state may be compacted.
              client.compact();
              return client.compactedRevision;
            }));
    return cases;
  }

  private static CostCase drawRange(CaseDraws draws, boolean stream) {
    var request = RangeRequest.newBuilder().setLimit(draws.oneOf(List.of(0, 1, 100)));
    request.setRevision(draws.oneIn(3) ? 1 : 0).setSerializable(draws.oneIn(4));
    request.setKeysOnly(draws.oneIn(3)).setCountOnly(draws.oneIn(6));
    // etcd's RangeStream supports neither custom sort orders nor filters.
    if (!stream && draws.oneIn(2)) {
      request.setSortOrderValue(draws.oneOf(List.of(0, 1, 2)));
      request.setSortTargetValue(draws.oneOf(List.of(0, 1, 2, 3, 4)));
    }
    if (!stream && draws.oneIn(3)) {
      String filter = draws.oneOf(List.of("min_mod", "max_mod", "min_create", "max_create"));
      request.setField(RangeRequest.getDescriptor().findFieldByName(filter + "_revision"), 1L);
    }
    return range(stream ? Span.ALL : draws.oneOf(SPANS), request, stream);
  }

  /** Each revision that is set in the options is replaced by one from the loaded history. */
  static CostCase range(Span span, RangeRequest.Builder options, boolean stream) {
    RangeRequest template = options.build();
    String name = (stream ? "range-stream " : "range ") + span + CaseDraws.describe(template);
    return new CostCase(
        name,
        Effect.READS,
        (client, i) -> {
          KeyRange range = span.range(i);
          var request = template.toBuilder().setKey(range.key()).setRangeEnd(range.end());
          template.getAllFields().keySet().stream()
              .filter(field -> field.getName().endsWith("revision"))
              .forEach(field -> request.setField(field, client.pastRevision));
          if (!stream) {
            return size(client.kv().range(request.build()));
          }
          var merged = RangeResponse.newBuilder();
          client
              .kv()
              .rangeStream(request.build())
              .forEachRemaining(chunk -> merged.mergeFrom(chunk.getRangeResponse()));
          return size(merged.build());
        });
  }

  static CostCase drawPut(CaseDraws draws) {
    var options = PutRequest.newBuilder().setPrevKv(draws.oneIn(2)).setIgnoreValue(draws.oneIn(3));
    options.setIgnoreLease(draws.oneIn(3));
    options.setLease(!options.getIgnoreLease() && draws.oneIn(2) ? CostClient.LEASE : 0);
    PutRequest template = options.build();
    return new CostCase(
        "put" + CaseDraws.describe(template),
        Effect.WRITES,
        (client, i) -> {
          var request = client.put(Span.KEY.range(i).key(), i).mergeFrom(template);
          if (template.getIgnoreValue()) {
            request.clearValue();
          }
          return size(List.of(client.kv().put(request.build()).getPrevKv()));
        });
  }

  /** Both branches are the same, so that the name says what runs. */
  static CostCase drawTxn(CaseDraws draws) {
    Span span = draws.oneOf(SPANS);
    var options = Compare.newBuilder().setTargetValue(draws.oneOf(List.of(0, 1, 2, 3, 4)));
    Compare compare = options.setResultValue(draws.oneOf(List.of(0, 1, 2, 3))).build();
    boolean writes = draws.oneIn(2);
    Span counted = draws.oneOf(List.of(Span.values()));
    String name =
        "txn if %s %s %s: %scount %s"
            .formatted(
                span, compare.getTarget(), compare.getResult(), writes ? "put, " : "", counted);
    return new CostCase(
        name,
        writes ? Effect.WRITES : Effect.READS,
        (client, i) -> {
          var txn = TxnRequest.newBuilder();
          txn.addCompare(
              compare.toBuilder().setKey(span.range(i).key()).setRangeEnd(span.range(i).end()));
          if (writes) {
            txn.addSuccessBuilder().setRequestPut(client.put(Span.KEY.range(i).key(), i));
          }
          var count = txn.addSuccessBuilder().getRequestRangeBuilder().setCountOnly(true);
          count.setKey(counted.range(i).key()).setRangeEnd(counted.range(i).end());
          var response = client.kv().txn(txn.addAllFailure(txn.build().getSuccessList()).build());
          return (response.getSucceeded() ? 1 : 0)
              + size(response.getResponsesList().getLast().getResponseRange());
        });
  }

  static CostCase deleteAll(boolean prevKv) {
    return new CostCase(
        "delete all" + (prevKv ? " prev_kv" : ""),
        Effect.DESTROYS,
        (client, _) -> {
          var response = client.delete(CostClient.ALL, prevKv);
          return response.getDeleted() + size(response.getPrevKvsList());
        });
  }

  /** The size of a snapshot depends on the server, so only its presence is compared. */
  static CostCase snapshot() {
    return new CostCase(
        "snapshot",
        Effect.READS,
        (client, _) -> {
          long bytes = 0;
          var chunks = client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
          while (chunks.hasNext()) {
            bytes += chunks.next().getBlob().size();
          }
          return Long.signum(bytes);
        });
  }

  private static long size(RangeResponse response) {
    return response.getCount() + (response.getMore() ? 1 : 0) + size(response.getKvsList());
  }

  static long size(List<KeyValue> pairs) {
    return pairs.stream().mapToLong(pair -> pair.getKey().size() + pair.getValue().size()).sum();
  }
}
