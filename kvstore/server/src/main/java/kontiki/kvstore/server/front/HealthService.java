package kontiki.kvstore.server.front;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import kontiki.kvstore.api.pb.HealthCheckRequest;
import kontiki.kvstore.api.pb.HealthCheckResponse;
import kontiki.kvstore.api.pb.HealthCheckResponse.ServingStatus;
import kontiki.kvstore.api.pb.HealthGrpc;

/**
 * Implements the gRPC health checking protocol. As in etcd, the unnamed service, which stands for
 * this member, is SERVING even without a leader. A liveness probe therefore restarts no member
 * while the quorum is lost. Thread-safe.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
    if (!request.getService().isEmpty()) {
      client.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
      return;
    }
    client.onNext(response(ServingStatus.SERVING));
    client.onCompleted();
  }

  /** The status never changes, so the stream stays open after its only response. */
  @Override
  public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
    boolean isKnown = request.getService().isEmpty();
    client.onNext(response(isKnown ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN));
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
