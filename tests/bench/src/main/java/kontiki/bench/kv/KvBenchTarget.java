package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import kontiki.base.cli.DataLoss;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.RangeSize;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.KvConnectionConfig;
import kontiki.pki.transport.GrpcChannels;

/**
 * The server or cluster being benchmarked. Connection {@code i} goes to endpoint {@code i} modulo
 * the number of endpoints, as in etcd's benchmark tool. Setup and cleanup use blocking calls; the
 * rounds use the channels directly.
 */
final class KvBenchTarget implements AutoCloseable {
  /** The number of keys deleted per request, so that no request blocks the server for long. */
  private static final long DELETE_BATCH_SIZE = 10_000;

  private final String name;
  private final List<URI> endpoints;
  private final Duration timeout;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Channel> authenticatedChannels = new ArrayList<>();

  private KvBenchTarget(String name, KvConnectionConfig connection) {
    this.name = name;
    this.endpoints = connection.endpoints();
    this.timeout = connection.commandTimeout();
  }

  /**
   * Opens all connections and waits until they work.
   *
   * @throws StatusRuntimeException if an endpoint is unreachable; the message names it
   */
  static KvBenchTarget open(String name, KvConnectionConfig connection, int connections) {
    var target = new KvBenchTarget(name, connection);
    try {
      var identity = connection.identity();
      for (int i = 0; i < connections; i++) {
        var channel = GrpcChannels.open(List.of(target.endpoint(i)), identity);
        target.channels.add(channel);
        target.authenticatedChannels.add(connection.authenticate(channel));
      }
      for (int i = 0; i < connections; i++) {
        target.probe(i, connection.dialTimeout());
      }
      return target;
    } catch (RuntimeException e) {
      target.close();
      throw e;
    }
  }

  private void probe(int i, Duration dialTimeout) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("0"));
    RangeResponse response =
        call(
            i,
            KVGrpc.getRangeMethod(),
            request.setCountOnly(true).setSerializable(true).build(),
            dialTimeout);
    if (!response.hasHeader()) {
      throw KvCommandException.failed(
          name + ": " + endpoint(i) + " did not return a valid etcd response");
    }
  }

  String name() {
    return name;
  }

  List<String> endpoints() {
    return endpoints.stream().map(URI::getAuthority).toList();
  }

  Duration timeout() {
    return timeout;
  }

  int connections() {
    return channels.size();
  }

  private URI endpoint(int connection) {
    return endpoints.get(connection % endpoints.size());
  }

  Channel channel(int client) {
    return authenticatedChannels.get(client % authenticatedChannels.size());
  }

  /** Returns the store's current revision, using a linearizable read. */
  long revision() {
    var range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("0")).setCountOnly(true);
    return call(0, KVGrpc.getRangeMethod(), range.build(), timeout).getHeader().getRevision();
  }

  /** Returns the number of keys with the prefix. */
  long count(ByteString prefix) {
    var range =
        RangeRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(KeyRange.prefixEnd(prefix))
            .setCountOnly(true);
    return call(0, KVGrpc.getRangeMethod(), range.build(), timeout).getCount();
  }

  /** Returns the bytes of the keys with the prefix and of their values, if they can be measured. */
  OptionalLong size(ByteString prefix) {
    return RangeSize.measure(
        List.of(KeyRange.prefix(prefix)),
        page -> call(0, KVGrpc.getRangeMethod(), page, timeout),
        DataLoss.MEASURING_TIMEOUT);
  }

  /** Deletes all keys with the prefix. The keys of the key space are deleted in batches. */
  void delete(BenchKeySpace keys) {
    for (long from = 0; from + DELETE_BATCH_SIZE < keys.size(); from += DELETE_BATCH_SIZE) {
      delete(keys.key(from), keys.key(from + DELETE_BATCH_SIZE));
    }
    delete(keys.prefix(), KeyRange.prefixEnd(keys.prefix()));
  }

  private void delete(ByteString from, ByteString end) {
    var range = DeleteRangeRequest.newBuilder().setKey(from).setRangeEnd(end).build();
    var _ = call(0, KVGrpc.getDeleteRangeMethod(), range, timeout);
  }

  private <Q, R> R call(int connection, MethodDescriptor<Q, R> method, Q request, Duration time) {
    try {
      var options = CallOptions.DEFAULT.withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS);
      return ClientCalls.blockingUnaryCall(channel(connection), method, options, request);
    } catch (StatusRuntimeException e) {
      throw withEndpointName(e, connection);
    }
  }

  /** Returns the error with the target and endpoint added to its message. */
  private StatusRuntimeException withEndpointName(StatusRuntimeException e, int connection) {
    Status status = e.getStatus();
    String description = status.getDescription();
    if (description == null || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      description =
          status.getCode() == Status.Code.DEADLINE_EXCEEDED
              ? "request timed out"
              : status.getCode().name();
    }
    String prefix = name + " (" + endpoint(connection).getAuthority() + "): ";
    return Status.UNKNOWN
        .withDescription(prefix + description)
        .withCause(status.getCause())
        .asRuntimeException();
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
