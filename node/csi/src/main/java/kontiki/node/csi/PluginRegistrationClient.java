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
public final class PluginRegistrationClient implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 10;

  private final ManagedChannel channel;

  private PluginRegistrationClient(ManagedChannel channel) {
    this.channel = channel;
  }

  public static PluginRegistrationClient open(UnixSockets sockets, Path socket) {
    return new PluginRegistrationClient(sockets.channel(socket));
  }

  public PluginInfo info() throws CsiException {
    return new CsiCallInvoker(channel)
        .invoke(() -> stub().getInfo(InfoRequest.getDefaultInstance()));
  }

  /** Reports the result to the plugin: why registration failed, or an empty string on success. */
  public void notifyRegistrationStatus(String error) throws CsiException {
    RegistrationStatus status =
        RegistrationStatus.newBuilder()
            .setPluginRegistered(error.isEmpty())
            .setError(error)
            .build();
    new CsiCallInvoker(channel).invoke(() -> stub().notifyRegistrationStatus(status));
  }

  private RegistrationGrpc.RegistrationBlockingStub stub() {
    return RegistrationGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
