package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;

/**
 * A benchmark operation that writes the keys round-robin. Each value starts with a sequence number,
 * from 0 in each round, and the send time, so that watchers can read both. Only one client sends;
 * the query methods may be called from any thread.
 */
final class TimestampedPutOperation extends UnaryCallBenchOperation<PutRequest, PutResponse> {
  /** The size of the sequence number and the timestamp. */
  static final int STAMP_BYTES = 2 * Long.BYTES;

  private final BenchKeySpace.KeyGenerator keys;
  private final byte[] value;
  private final ByteString valueView;
  private final Set<Long> uncertain = ConcurrentHashMap.newKeySet();
  private volatile long next;

  TimestampedPutOperation(KvBenchTarget target, BenchKeySpace keys, RandomValuePool values) {
    super(target.channel(target.connections() - 1), KVGrpc.getPutMethod());
    this.keys = keys.inOrder().keys(0, 1);
    this.value = values.source(0).next().toByteArray();
    this.valueView = UnsafeByteOperations.unsafeWrap(value);
  }

  /** Returns the sequence number stored in a value. */
  static long sequenceNumber(ByteString value) {
    return value.asReadOnlyByteBuffer().getLong(0);
  }

  /** Returns the send time stored in a value, from this process's {@link System#nanoTime}. */
  static long sentAt(ByteString value) {
    return value.asReadOnlyByteBuffer().getLong(Long.BYTES);
  }

  /** Returns the number of writes sent. */
  long sentCount() {
    return next;
  }

  /** Returns whether a write failed, in which case it may or may not have been applied. */
  boolean isUncertain(long number) {
    return uncertain.contains(number);
  }

  @Override
  public void send(Callback callback) {
    long number = next;
    super.send(
        new Callback() {
          @Override
          public void done(long bytes) {
            callback.done(bytes);
          }

          @Override
          public void failed(String code) {
            uncertain.add(number);
            callback.failed(code);
          }
        });
  }

  @Override
  PutRequest nextRequest() {
    keys.advance();
    long number = next;
    ByteBuffer.wrap(value).putLong(number).putLong(System.nanoTime());
    next = number + 1;
    return PutRequest.newBuilder().setKey(keys.key(0)).setValue(valueView).build();
  }

  @Override
  long onResponse(PutResponse response) {
    return value.length;
  }
}
