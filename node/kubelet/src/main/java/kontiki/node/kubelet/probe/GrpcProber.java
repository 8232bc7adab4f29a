package kontiki.node.kubelet.probe;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Calls {@code grpc.health.v1.Health/Check}; SERVING is a success. Uses no TLS, as the Kubernetes
 * API specifies.
 */
final class GrpcProber {
  private static final int SERVING = 1;
  private static final List<String> STATUSES =
      List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");

  /** A valid response is only two bytes long. */
  private static final int MAX_RESPONSE_BYTES = 1024;

  /** Each message has only field 1, the service name or the status, as the wrapper types do. */
  private static final MethodDescriptor<StringValue, Int32Value> CHECK =
      MethodDescriptor.<StringValue, Int32Value>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
          .build();

  private GrpcProber() {}

  static ProbeOrHookResult check(
      String host, int port, String service, String userAgent, Duration timeout) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral(host), port))
            .usePlaintext()
            .disableRetry()
            .withOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            .maxInboundMessageSize(MAX_RESPONSE_BYTES)
            .userAgent(userAgent)
            .build();
    try {
      CallOptions options =
          CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
      int status =
          ClientCalls.blockingUnaryCall(channel, CHECK, options, StringValue.of(service))
              .getValue();
      return status == SERVING
          ? ProbeOrHookResult.SUCCESS
          : ProbeOrHookResult.failure(
              "service unhealthy (responded with \"%s\")"
                  .formatted(
                      status >= 0 && status < STATUSES.size() ? STATUSES.get(status) : status));
    } catch (StatusRuntimeException failure) {
      return ProbeOrHookResult.failure(
          "rpc error: code = %s desc = %s"
              .formatted(failure.getStatus().getCode(), failure.getStatus().getDescription()));
    } finally {
      channel.shutdownNow();
    }
  }
}
