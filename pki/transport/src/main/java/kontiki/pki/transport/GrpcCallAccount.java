package kontiki.pki.transport;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;

/**
 * Counts the memory of one gRPC call. An interceptor cannot do that, because it sees a request only
 * after all of it is in memory. The methods run on the event loop, and must not block.
 */
public interface GrpcCallAccount {
  /** Sets no limit. */
  GrpcCallAccount UNLIMITED = new GrpcCallAccount() {};

  /** Creates the account of each call. */
  interface Factory {
    GrpcCallAccount open(MethodDescriptor<?, ?> method);
  }

  /** Returns the context in which the service handles the call. */
  default Context attachTo(Context context) {
    return context;
  }

  /**
   * Counts more bytes of a request, as they arrive or are decompressed.
   *
   * @throws StatusRuntimeException to close the call with that status
   */
  default void addRequestBytes(int bytes) {}

  /**
   * Counts the objects that parsing this whole request will create.
   *
   * @throws StatusRuntimeException to close the call with that status
   */
  default void addParsedRequest(ByteBuffer request) {}

  /** Called when a request has been parsed. */
  default void requestRead() {}

  /** Called once, when the response has been sent or the call is cancelled. */
  default void close() {}
}
