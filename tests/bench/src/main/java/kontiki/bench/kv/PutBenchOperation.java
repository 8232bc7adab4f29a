package kontiki.bench.kv;

import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;

/** A benchmark operation that puts one key. */
final class PutBenchOperation extends UnaryCallBenchOperation<PutRequest, PutResponse> {
  private final BenchKeySpace.KeyGenerator keys;
  private final RandomValuePool.Source values;
  private final long bytes;

  PutBenchOperation(KvBenchTarget target, int client, BenchKeySpace keys, RandomValuePool values) {
    super(target.channel(client), KVGrpc.getPutMethod());
    this.keys = keys.keys(client, 1);
    this.values = values.source(client);
    this.bytes = keys.keyBytes() + values.bytes();
  }

  @Override
  PutRequest nextRequest() {
    keys.advance();
    return PutRequest.newBuilder().setKey(keys.key(0)).setValue(values.next()).build();
  }

  @Override
  long onResponse(PutResponse response) {
    return bytes;
  }
}
