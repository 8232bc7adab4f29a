package kontiki.kvstore.server.memory;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.pki.transport.GrpcCallAccount;

/** Gives a gRPC call a {@link CallMemory}, and charges its requests while they arrive. */
public final class GrpcCallMemory implements GrpcCallAccount {
  /** A write is in memory as a parsed request and as a log entry. */
  private static final long REQUEST_COPIES = 2;

  /** The limit on open calls allows for the objects of a request with few fields. */
  private static final long FREE_OBJECT_BYTES = 4 << 10;

  private final CallMemory memory;
  private final MethodDescriptor<?, ?> method;

  public GrpcCallMemory(ClientMemory budget, MethodDescriptor<?, ?> method) {
    memory = new CallMemory(budget, CallMemory.Protocol.GRPC);
    this.method = method;
  }

  @Override
  public Context attachTo(Context context) {
    return memory.attachTo(context);
  }

  @Override
  public void addRequestBytes(int bytes) {
    charge(bytes * REQUEST_COPIES);
  }

  @Override
  public void addParsedRequest(ByteBuffer request) {
    if (method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<?> protobuf
        && protobuf.getMessagePrototype() instanceof Message type) {
      charge(Math.max(0, ParsedSize.of(request, type.getDescriptorForType()) - FREE_OBJECT_BYTES));
    }
  }

  private void charge(long bytes) {
    try {
      memory.addRequest(bytes);
    } catch (RefusedException refused) {
      throw refused.error().asException();
    }
  }

  @Override
  public void requestRead() {
    if (!method.getType().clientSendsOneMessage()) {
      memory.releaseRequest();
    }
  }

  @Override
  public void close() {
    memory.close();
  }
}
