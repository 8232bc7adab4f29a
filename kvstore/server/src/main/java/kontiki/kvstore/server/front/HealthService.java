package kontiki.kvstore.server.front;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.HealthCheckRequest;
import kontiki.kvstore.api.pb.HealthCheckResponse;
import kontiki.kvstore.api.pb.HealthCheckResponse.ServingStatus;
import kontiki.kvstore.api.pb.HealthGrpc;

/**
 * Implements the gRPC health checking protocol. The unnamed service, which stands for this member,
 * is SERVING while there is a known leader. Thread-safe; {@link #tick} must be called periodically.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
  /** Per member. */
  static final int MAX_WATCHERS = 1024;

  private final BooleanSupplier serving;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();

  public HealthService(BooleanSupplier serving) {
    this.serving = serving;
  }

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
    if (!request.getService().isEmpty()) {
      client.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
      return;
    }
    client.onNext(response(currentStatus()));
    client.onCompleted();
  }

  @Override
  public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
    if (watchers.size() >= MAX_WATCHERS) {
      client.onError(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
      return;
    }
    var out = (ServerCallStreamObserver<HealthCheckResponse>) client;
    Watcher watcher = new Watcher(out, request.getService().isEmpty());
    out.setOnCancelHandler(() -> watchers.remove(watcher));
    watchers.add(watcher);
    watcher.sendIfChanged();
  }

  /** Notifies watchers of status changes. */
  public void tick() {
    watchers.forEach(Watcher::sendIfChanged);
  }

  private ServingStatus currentStatus() {
    return serving.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  private final class Watcher {
    private final ServerCallStreamObserver<HealthCheckResponse> client;
    private final boolean knownService;
    private ServingStatus lastSent = ServingStatus.UNKNOWN;

    Watcher(ServerCallStreamObserver<HealthCheckResponse> client, boolean knownService) {
      this.client = client;
      this.knownService = knownService;
    }

    /** A client that is not reading gets the update once it is ready again. */
    synchronized void sendIfChanged() {
      ServingStatus status = knownService ? currentStatus() : ServingStatus.SERVICE_UNKNOWN;
      boolean first = lastSent == ServingStatus.UNKNOWN;
      if (status != lastSent && !client.isCancelled() && (first || client.isReady())) {
        lastSent = status;
        client.onNext(response(status));
      }
    }
  }
}
