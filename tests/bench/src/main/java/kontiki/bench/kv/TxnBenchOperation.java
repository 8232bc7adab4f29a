package kontiki.bench.kv;

import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * A benchmark transaction that compares the first key's version, which always succeeds, and puts
 * consecutive keys.
 */
final class TxnBenchOperation extends UnaryCallBenchOperation<TxnRequest, TxnResponse> {
  /** The error code for a failed comparison. */
  static final String COMPARE_FAILED = "COMPARE_FAILED";

  private static final long IMPOSSIBLE_VERSION = -1;

  private final BenchKeySpace.KeyGenerator keys;
  private final RandomValuePool.Source values;
  private final int puts;
  private final long bytes;

  TxnBenchOperation(
      KvBenchTarget target, int client, BenchKeySpace keys, RandomValuePool values, int puts) {
    super(target.channel(client), KVGrpc.getTxnMethod());
    this.keys = keys.keys(client, puts);
    this.values = values.source(client);
    this.puts = puts;
    this.bytes = (long) puts * (keys.keyBytes() + values.bytes());
  }

  @Override
  TxnRequest nextRequest() {
    keys.advance();
    var txn = TxnRequest.newBuilder();
    txn.addCompare(
        Compare.newBuilder()
            .setKey(keys.key(0))
            .setTarget(Compare.CompareTarget.VERSION)
            .setResult(Compare.CompareResult.GREATER)
            .setVersion(IMPOSSIBLE_VERSION));
    for (int i = 0; i < puts; i++) {
      var put = PutRequest.newBuilder().setKey(keys.key(i)).setValue(values.next());
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    return txn.build();
  }

  @Override
  long onResponse(TxnResponse response) {
    return bytes;
  }

  @Override
  @Nullable String validate(TxnResponse response) {
    return response.getSucceeded() ? null : COMPARE_FAILED;
  }
}
