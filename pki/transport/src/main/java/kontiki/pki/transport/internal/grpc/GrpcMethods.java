package kontiki.pki.transport.internal.grpc;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import kontiki.pki.transport.GrpcCallAccount;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.Http2StreamAcceptor.StreamHandler;
import kontiki.pki.transport.internal.http.RejectedStream;

/** Starts the calls of a server's gRPC services. Immutable. */
public final class GrpcMethods {
  private final Map<String, ServerMethodDefinition<?, ?>> byPath = new HashMap<>();
  private final Predicate<String> neverBlocks;
  private final GrpcCallAccount.Factory accounts;

  /**
   * @param neverBlocks tests a full method name. The other methods run on virtual threads.
   */
  public GrpcMethods(
      List<ServerServiceDefinition> services,
      Predicate<String> neverBlocks,
      GrpcCallAccount.Factory accounts) {
    this.neverBlocks = neverBlocks;
    this.accounts = accounts;
    for (ServerServiceDefinition service : services) {
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        byPath.put("/" + method.getMethodDescriptor().getFullMethodName(), method);
      }
    }
  }

  /** Called on the connection's event loop when a request's headers have arrived. */
  public StreamHandler start(
      Http2ServerConnection connection, Http2Stream stream, Http2Headers headers, Attributes peer) {
    String path = String.valueOf(headers.path());
    ServerMethodDefinition<?, ?> method = byPath.get(path);
    if (method == null) {
      return reject(connection, stream, Status.UNIMPLEMENTED, "unknown method " + path);
    }
    CharSequence encoding = headers.get(GrpcHeaders.ENCODING, "identity");
    boolean isGzip = "gzip".contentEquals(encoding);
    if (!isGzip && !"identity".contentEquals(encoding)) {
      return reject(connection, stream, Status.UNIMPLEMENTED, "only gzip can compress requests");
    }
    Metadata metadata;
    OptionalLong timeoutNanos;
    try {
      metadata = GrpcHeaders.metadata(headers);
      timeoutNanos = GrpcHeaders.timeoutNanos(headers);
    } catch (IllegalArgumentException e) {
      return reject(connection, stream, Status.INTERNAL, "malformed header: " + e.getMessage());
    }
    Executor executor =
        neverBlocks.test(method.getMethodDescriptor().getFullMethodName())
            ? MoreExecutors.directExecutor()
            : Thread::startVirtualThread;
    var request = new GrpcServerCall.Request(connection, stream, peer, isGzip);
    return new GrpcServerCall<>(
            method, request, accounts.open(method.getMethodDescriptor()), executor)
        .start(metadata, timeoutNanos);
  }

  private static StreamHandler reject(
      Http2ServerConnection connection, Http2Stream stream, Status status, String reason) {
    return RejectedStream.respond(
        connection,
        stream,
        GrpcHeaders.trailers(status.withDescription(reason), new Metadata(), false));
  }
}
