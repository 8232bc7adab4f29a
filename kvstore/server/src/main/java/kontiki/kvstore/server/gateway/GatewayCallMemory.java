package kontiki.kvstore.server.gateway;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.kvstore.server.memory.CallMemory;

/**
 * Passes the {@link CallMemory} of an HTTP request to its in-process gRPC call. The HTTP request
 * owns it, because the response stays in memory until the HTTP client has read it. Thread-safe.
 */
final class GatewayCallMemory implements ServerInterceptor {
  private static final Metadata.Key<String> ID =
      Metadata.Key.of("kontiki-gateway-call", Metadata.ASCII_STRING_MARSHALLER);

  private final Map<String, CallMemory> calls = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  /** Registers the memory for the call with these headers, until {@link #remove}. */
  void add(Metadata headers, CallMemory memory) {
    String id = Long.toString(lastId.incrementAndGet());
    calls.put(id, memory);
    headers.discardAll(ID);
    headers.put(ID, id);
  }

  void remove(Metadata headers) {
    calls.remove(headers.get(ID));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    CallMemory memory = calls.get(headers.get(ID));
    if (memory == null) {
      call.close(Status.CANCELLED.withDescription("the HTTP request has finished"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(memory.attachTo(Context.current()), call, headers, next);
  }
}
