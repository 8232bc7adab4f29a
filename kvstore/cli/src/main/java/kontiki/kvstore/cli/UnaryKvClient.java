package kontiki.kvstore.cli;

import io.grpc.MethodDescriptor;

/** A client for unary calls to the store, which is all that most commands need. Not thread-safe. */
public interface UnaryKvClient extends AutoCloseable {

  /**
   * Sends a request and returns the response.
   *
   * @throws io.grpc.StatusRuntimeException with etcd's code and message if the store rejects the
   *     request, or UNAVAILABLE or DEADLINE_EXCEEDED if the store cannot be reached in time
   */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request);

  @Override
  void close();
}
