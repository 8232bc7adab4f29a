package kontiki.node.csi;

import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import kontiki.node.cri.UnixSockets;
import kontiki.node.csi.pb.InfoRequest;
import kontiki.node.csi.pb.PluginInfo;
import kontiki.node.csi.pb.RegistrationGrpc;
import kontiki.node.csi.pb.RegistrationStatus;

/** A client for the kubelet plugin registration service on a CSI driver's registration socket. */
public final class RegistrationSocket implements AutoCloseable {
  private static final int SECONDS = 10;

  private final ManagedChannel channel;

  private RegistrationSocket(ManagedChannel channel) {
    this.channel = channel;
  }

  public static RegistrationSocket open(UnixSockets sockets, Path socket) {
    return new RegistrationSocket(sockets.channel(socket));
  }

  public PluginInfo info() throws CsiException {
    return new SocketCall(channel).of(() -> stub().getInfo(InfoRequest.getDefaultInstance()));
  }

  /**
   * Reports the registration result to the plugin.
   *
   * @param error why registration failed, or empty on success
   */
  public void answer(String error) throws CsiException {
    RegistrationStatus status =
        RegistrationStatus.newBuilder()
            .setPluginRegistered(error.isEmpty())
            .setError(error)
            .build();
    new SocketCall(channel).of(() -> stub().notifyRegistrationStatus(status));
  }

  private RegistrationGrpc.RegistrationBlockingStub stub() {
    return RegistrationGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
