package kontiki.pki.transport.internal.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import kontiki.pki.transport.GrpcPeer;

/** Copies the caller's identity from the connection to the call's context. Stateless. */
final class GrpcCallerIdentityInterceptor implements ServerInterceptor {
  @Override
  public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
      ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
    GrpcPeer peer = call.getAttributes().get(GrpcPeer.ATTRIBUTE);
    return peer == null
        ? next.startCall(call, headers)
        : Contexts.interceptCall(
            Context.current().withValue(GrpcPeer.CONTEXT, peer), call, headers, next);
  }
}
