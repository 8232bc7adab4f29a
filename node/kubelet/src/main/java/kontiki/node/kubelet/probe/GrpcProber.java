package kontiki.node.kubelet.probe;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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

  private static final MethodDescriptor<String, Integer> CHECK =
      MethodDescriptor.<String, Integer>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .setRequestMarshaller(new RequestMarshaller())
          .setResponseMarshaller(new ResponseMarshaller())
          .build();

  private GrpcProber() {}

  static ProbeOrHookResult check(
      String host, int port, String service, String userAgent, Duration timeout) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral(host), port))
            .usePlaintext()
            .disableRetry()
            .maxInboundMessageSize(MAX_RESPONSE_BYTES)
            .userAgent(userAgent)
            .build();
    try {
      int status =
          ClientCalls.blockingUnaryCall(
              channel,
              CHECK,
              CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
              service);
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

  /** The request: field 1 is the service's name. */
  private static final class RequestMarshaller implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String service) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      try {
        if (!service.isEmpty()) {
          out.writeString(1, service);
        }
        out.flush();
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
      return new ByteArrayInputStream(bytes.toByteArray());
    }

    @Override
    public String parse(InputStream stream) {
      throw new UnsupportedOperationException("requests are only sent");
    }
  }

  /** The response: field 1 is the status. */
  private static final class ResponseMarshaller implements MethodDescriptor.Marshaller<Integer> {
    @Override
    public InputStream stream(Integer status) {
      throw new UnsupportedOperationException("responses are only received");
    }

    @Override
    public Integer parse(InputStream stream) {
      CodedInputStream in = CodedInputStream.newInstance(stream);
      int status = 0;
      try {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
          if (tag == 8) {
            status = in.readEnum();
          } else if (!in.skipField(tag)) {
            break;
          }
        }
        return status;
      } catch (IOException malformed) {
        throw new UncheckedIOException(malformed);
      }
    }
  }
}
