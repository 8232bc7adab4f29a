package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.Optional;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.EncodedRangeResponse;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import org.jspecify.annotations.Nullable;

/** A benchmark operation that reads either keys from the key space or a fixed key or range. */
final class RangeBenchOperation
    extends UnaryCallBenchOperation<RangeRequest, EncodedRangeResponse> {
  /** The error code for a read that did not return a key that was written. */
  static final String KEY_MISSING = "KEY_MISSING";

  /**
   * Key-values are counted but not decoded. Decoding is not part of the server's time, and the
   * client may share the server's CPUs.
   */
  private static final MethodDescriptor<RangeRequest, EncodedRangeResponse> RANGE_WITHOUT_DECODING =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(),
              ProtoUtils.marshaller(EncodedRangeResponse.getDefaultInstance()))
          .build();

  private final RangeRequest template;
  private final Optional<BenchKeySpace.KeyGenerator> keys;
  private final ByteString end;

  /** Sends {@code template}, with its key replaced if {@code keys} is present. */
  RangeBenchOperation(
      KvBenchTarget target, int client, RangeRequest template, Optional<BenchKeySpace> keys) {
    super(target.channel(client), RANGE_WITHOUT_DECODING);
    this.template = template;
    this.keys = keys.map(space -> space.keys(client, 1));
    this.end =
        template.getLimit() > 1
            ? keys.map(space -> KeyRange.prefixEnd(space.prefix())).orElse(ByteString.EMPTY)
            : ByteString.EMPTY;
  }

  @Override
  RangeRequest nextRequest() {
    if (keys.isEmpty()) {
      return template;
    }
    keys.get().advance();
    return template.toBuilder().setKey(keys.get().key(0)).setRangeEnd(end).build();
  }

  @Override
  long onResponse(EncodedRangeResponse response) {
    long bytes = 0;
    for (var pair : response.getKvsList()) {
      bytes += pair.size();
    }
    return bytes;
  }

  @Override
  @Nullable String validate(EncodedRangeResponse response) {
    return keys.isPresent() && response.getKvsCount() == 0 ? KEY_MISSING : null;
  }
}
