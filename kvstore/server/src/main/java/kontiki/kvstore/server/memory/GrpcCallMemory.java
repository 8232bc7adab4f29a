package kontiki.kvstore.server.memory;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import kontiki.kvstore.mvcc.RefusedException;

/**
 * Gives each gRPC call a {@link CallMemory}, and charges its requests while they arrive. It is a
 * tracer, because an interceptor sees a request only after all of it is in memory.
 */
public final class GrpcCallMemory extends ServerStreamTracer.Factory {
  /** A write is in memory as a parsed request and as a log entry. */
  private static final int REQUEST_COPIES = 2;

  private final ClientMemory budget;

  public GrpcCallMemory(ClientMemory budget) {
    this.budget = budget;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Tracer(new CallMemory(budget, CallMemory.Protocol.GRPC));
  }

  private static final class Tracer extends ServerStreamTracer {
    private final CallMemory memory;
    private volatile boolean isRequestStream;

    Tracer(CallMemory memory) {
      this.memory = memory;
    }

    @Override
    public Context filterContext(Context context) {
      return memory.attachTo(context);
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      isRequestStream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** The exception makes gRPC drop what it has read, and close the call with that status. */
    @Override
    public void inboundWireSize(long bytes) {
      try {
        memory.addRequest(bytes * REQUEST_COPIES);
      } catch (RefusedException refused) {
        throw refused.error().asException();
      }
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
      if (isRequestStream) {
        memory.releaseRequest();
      }
    }

    @Override
    public void streamClosed(Status status) {
      memory.close();
    }
  }
}
