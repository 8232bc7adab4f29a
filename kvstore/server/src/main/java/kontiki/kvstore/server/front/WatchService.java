package kontiki.kvstore.server.front;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.auth.AuthInterceptor;
import kontiki.kvstore.server.memory.ClientMemory;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.watch.ServerWatchStream;
import kontiki.kvstore.server.watch.WatchHub;
import kontiki.kvstore.server.watch.WatchSink;

/** Implements the Watch API: authorizes requests and passes them to the {@link WatchHub}. */
public final class WatchService {
  /** Bytes per stream that the transport may queue before responses wait in the hub's buffer. */
  private static final int UNSENT_BYTES = 128 << 10;

  private final WatchHub hub;
  private final RaftNode node;
  private final AuthInterceptor authInterceptor;
  private final ClientMemory memory;

  public WatchService(
      WatchHub hub, RaftNode node, AuthInterceptor authInterceptor, ClientMemory memory) {
    this.memory = memory;
    this.hub = hub;
    this.node = node;
    this.authInterceptor = authInterceptor;
  }

  ServerServiceDefinition bindEncodedService() {
    return new EncodedServiceBuilder(new WatchGrpc.WatchImplBase() {}.bindService())
        .replaceMethod(WatchGrpc.getWatchMethod(), ServerCalls.asyncBidiStreamingCall(this::watch))
        .build();
  }

  private StreamObserver<WatchRequest> watch(StreamObserver<Object> client) {
    var out = (ServerCallStreamObserver<Object>) client;
    out.setOnReadyThreshold(UNSENT_BYTES);
    ServerWatchStream stream = hub.open(new Sink(out, memory));
    out.setOnReadyHandler(() -> hub.ready(stream));
    out.setOnCancelHandler(() -> hub.close(stream));
    return new RequestObserver(stream);
  }

  private final class RequestObserver implements StreamObserver<WatchRequest> {
    private final ServerWatchStream stream;

    RequestObserver(ServerWatchStream stream) {
      this.stream = stream;
    }

    @Override
    public void onNext(WatchRequest request) {
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> hub.cancel(stream, request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> hub.progress(stream);
        // A request type from a newer version is ignored, as in etcd.
        case REQUESTUNION_NOT_SET -> {}
      }
    }

    private void create(WatchCreateRequest request) {
      ByteString key = request.getKey().isEmpty() ? KeyRange.ZERO : request.getKey();
      // As in etcd, an invalid start revision is reported before a permission error.
      if (request.getStartRevision() >= 0) {
        try (StoreView view = node.store().view()) {
          authInterceptor.access(view).read(key, request.getRangeEnd());
        } catch (RefusedException e) {
          hub.reject(stream, formatGoError(e.error().status()));
          return;
        } catch (StoreClosedException e) {
          hub.end(stream, EtcdError.STOPPED.status());
          return;
        }
      }
      hub.create(stream, request);
    }

    @Override
    public void onError(Throwable error) {
      hub.close(stream);
    }

    /** The client has half-closed the stream and still receives events. */
    @Override
    public void onCompleted() {}
  }

  /** Matches the text of Go's gRPC, because clients compare the cancel reason with it. */
  private static String formatGoError(Status status) {
    String code =
        switch (status.getCode()) {
          case PERMISSION_DENIED -> "PermissionDenied";
          case UNAUTHENTICATED -> "Unauthenticated";
          default -> "InvalidArgument";
        };
    return "rpc error: code = " + code + " desc = " + status.getDescription();
  }

  private record Sink(ServerCallStreamObserver<Object> out, ClientMemory memory)
      implements WatchSink {
    @Override
    public boolean tryHold(long bytes) {
      boolean hasRoom = memory.hasRoomForLasting(bytes);
      if (hasRoom) {
        memory.addLasting(bytes);
      }
      return hasRoom;
    }

    @Override
    public void release(long bytes) {
      memory.addLasting(-bytes);
    }

    @Override
    public boolean ready() {
      return out.isReady();
    }

    @Override
    public void send(MessageLite response) {
      if (!out.isCancelled()) {
        out.onNext(response);
      }
    }

    @Override
    public void end(Status status) {
      if (out.isCancelled()) {
        return;
      }
      if (status.isOk()) {
        out.onCompleted();
      } else {
        out.onError(status.asRuntimeException());
      }
    }
  }
}
