package kontiki.node.csi;

import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kontiki.base.process.SecretValueRedactor;
import kontiki.node.cri.UnixSockets;
import kontiki.node.csi.pb.NodeExpandVolumeRequest;
import kontiki.node.csi.pb.NodeGetCapabilitiesRequest;
import kontiki.node.csi.pb.NodeGetInfoRequest;
import kontiki.node.csi.pb.NodeGetInfoResponse;
import kontiki.node.csi.pb.NodeGetVolumeStatsRequest;
import kontiki.node.csi.pb.NodeGetVolumeStatsResponse;
import kontiki.node.csi.pb.NodeGrpc;
import kontiki.node.csi.pb.NodePublishVolumeRequest;
import kontiki.node.csi.pb.NodeServiceCapability;
import kontiki.node.csi.pb.NodeStageVolumeRequest;
import kontiki.node.csi.pb.NodeUnpublishVolumeRequest;
import kontiki.node.csi.pb.NodeUnstageVolumeRequest;

/**
 * A client for a CSI driver's Node service over a Unix socket. It reconnects automatically after
 * the driver restarts. Every call has a deadline.
 */
public final class CsiDriverClient implements CsiNodeService, AutoCloseable {
  /** The timeout for read-only calls. */
  static final int QUERY_TIMEOUT_SECONDS = 10;

  /** The timeout for mutating calls, the same as in Kubernetes. */
  static final int MUTATION_TIMEOUT_SECONDS = 120;

  private final ManagedChannel channel;

  private CsiDriverClient(ManagedChannel channel) {
    this.channel = channel;
  }

  /** Opens a client, which connects on the first call. */
  public static CsiDriverClient open(UnixSockets sockets, Path socket) {
    return new CsiDriverClient(sockets.channel(socket));
  }

  @Override
  public NodeGetInfoResponse info() throws CsiException {
    return call(
        QUERY_TIMEOUT_SECONDS, stub -> stub.nodeGetInfo(NodeGetInfoRequest.getDefaultInstance()));
  }

  @Override
  public Set<NodeServiceCapability.RPC.Type> capabilities() throws CsiException {
    var all = EnumSet.noneOf(NodeServiceCapability.RPC.Type.class);
    call(
            QUERY_TIMEOUT_SECONDS,
            stub -> stub.nodeGetCapabilities(NodeGetCapabilitiesRequest.getDefaultInstance()))
        .getCapabilitiesList()
        .forEach(capability -> all.add(capability.getRpc().getType()));
    return all;
  }

  @Override
  public void stage(NodeStageVolumeRequest request) throws CsiException {
    callWithSecrets(request.getSecretsMap(), stub -> stub.nodeStageVolume(request));
  }

  @Override
  public void unstage(NodeUnstageVolumeRequest request) throws CsiException {
    call(MUTATION_TIMEOUT_SECONDS, stub -> stub.nodeUnstageVolume(request));
  }

  @Override
  public void publish(NodePublishVolumeRequest request) throws CsiException {
    callWithSecrets(request.getSecretsMap(), stub -> stub.nodePublishVolume(request));
  }

  @Override
  public void unpublish(NodeUnpublishVolumeRequest request) throws CsiException {
    call(MUTATION_TIMEOUT_SECONDS, stub -> stub.nodeUnpublishVolume(request));
  }

  @Override
  public void expand(NodeExpandVolumeRequest request) throws CsiException {
    callWithSecrets(request.getSecretsMap(), stub -> stub.nodeExpandVolume(request));
  }

  @Override
  public NodeGetVolumeStatsResponse stats(NodeGetVolumeStatsRequest request) throws CsiException {
    return call(QUERY_TIMEOUT_SECONDS, stub -> stub.nodeGetVolumeStats(request));
  }

  /** A driver's error can quote its request or a mount command, and becomes an event. */
  private void callWithSecrets(
      Map<String, String> secrets, Function<NodeGrpc.NodeBlockingStub, ?> call)
      throws CsiException {
    try {
      call(MUTATION_TIMEOUT_SECONDS, call);
    } catch (CsiException failure) {
      throw failure.withMessage(
          SecretValueRedactor.redact(
              String.valueOf(failure.getMessage()), secrets.values().stream()));
    }
  }

  private <T> T call(int seconds, Function<NodeGrpc.NodeBlockingStub, T> call) throws CsiException {
    return new CsiCallInvoker(channel)
        .invoke(() ->
            call.apply(
                NodeGrpc.newBlockingStub(channel).withDeadlineAfter(seconds, TimeUnit.SECONDS)));
  }

  /** Lets in-flight calls finish, because a driver that registers again keeps processing them. */
  @Override
  public void close() {
    channel.shutdown();
  }
}
