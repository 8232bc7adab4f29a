package kontiki.node.deviceplugin;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.node.cri.UnixSockets;
import kontiki.node.deviceplugin.pb.Empty;
import kontiki.node.deviceplugin.pb.RegisterRequest;
import kontiki.node.deviceplugin.pb.RegistrationGrpc;

/** Serves {@code kubelet.sock}, at which device plugins register. Thread-safe. */
public final class RegistrationServer implements AutoCloseable {
  private static final int CLOSE_TIMEOUT_SECONDS = 5;

  private final Server server;

  /** Handles registrations, on any thread. */
  public interface Handler {
    /** Registers a plugin that supports these API versions, or throws the reason to reject it. */
    void register(String resource, Path socket, List<String> versions) throws IOException;
  }

  public RegistrationServer(UnixSockets sockets, Path directory, Handler handler)
      throws IOException {
    server =
        sockets.serve(
            directory.resolve("kubelet.sock"),
            new RegistrationGrpc.RegistrationImplBase() {
              @Override
              public void register(RegisterRequest request, StreamObserver<Empty> response) {
                try {
                  Path socket = Path.of(directory.toString(), request.getEndpoint());
                  handler.register(
                      request.getResourceName(), socket, List.of(request.getVersion()));
                  response.onNext(Empty.getDefaultInstance());
                  response.onCompleted();
                } catch (IOException | IllegalArgumentException rejected) {
                  response.onError(
                      Status.INVALID_ARGUMENT.withDescription(rejected.getMessage()).asException());
                }
              }
            });
  }

  /** Waits for the server to stop, because it then deletes the file that a successor may use. */
  @Override
  public void close() {
    try {
      server.shutdownNow().awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
