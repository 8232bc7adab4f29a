package kontiki.node.deviceplugin;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.node.cri.UnixSockets;
import kontiki.node.deviceplugin.pb.AllocateRequest;
import kontiki.node.deviceplugin.pb.AllocateResponse;
import kontiki.node.deviceplugin.pb.ContainerAllocateResponse;
import kontiki.node.deviceplugin.pb.Device;
import kontiki.node.deviceplugin.pb.DevicePluginGrpc;
import kontiki.node.deviceplugin.pb.DevicePluginOptions;
import kontiki.node.deviceplugin.pb.Empty;
import kontiki.node.deviceplugin.pb.PreStartContainerRequest;
import kontiki.node.deviceplugin.pb.PreferredAllocationRequest;
import kontiki.node.deviceplugin.pb.PreferredAllocationResponse;

/** A connection to one device plugin. Calls block, and fail after a timeout. Thread-safe. */
public final class DevicePluginClient implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_SECONDS = 10;
  private static final int CALL_TIMEOUT_SECONDS = 30;

  /** The default of gRPC, which the upstream kubelet also has. */
  private static final int MAX_RESPONSE_BYTES = 4 << 20;

  private final ManagedChannel channel;
  private final DevicePluginOptions options;

  private DevicePluginClient(ManagedChannel channel) throws IOException {
    this.channel = channel;
    // A plugin may register before it serves its own socket.
    this.options =
        call(
            "GetDevicePluginOptions",
            stub ->
                stub.withWaitForReady()
                    .withDeadlineAfter(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .getDevicePluginOptions(Empty.getDefaultInstance()));
  }

  public static DevicePluginClient connect(UnixSockets sockets, Path socket) throws IOException {
    ManagedChannel channel = sockets.channel(socket);
    try {
      return new DevicePluginClient(channel);
    } catch (IOException failure) {
      channel.shutdownNow();
      throw failure;
    }
  }

  /** Passes each device list to the listener, until the plugin closes the stream or fails. */
  public void watch(Consumer<List<Device>> listener) throws IOException {
    try {
      stub()
          .listAndWatch(Empty.getDefaultInstance())
          .forEachRemaining(response -> listener.accept(response.getDevicesList()));
    } catch (StatusRuntimeException failure) {
      throw failed("ListAndWatch", failure);
    }
  }

  /** Returns the IDs that the plugin prefers, unchecked; none if it has no preference. */
  public List<String> preferredIds(List<String> available, List<String> mustInclude, int count)
      throws IOException {
    if (!options.getGetPreferredAllocationAvailable()) {
      return List.of();
    }
    PreferredAllocationRequest.Builder request = PreferredAllocationRequest.newBuilder();
    request
        .addContainersBuilder()
        .addAllAvailableIds(available)
        .addAllMustIncludeIds(mustInclude)
        .setSize(count);
    PreferredAllocationResponse response =
        call("GetPreferredAllocation", stub -> stub.getPreferredAllocation(request.build()));
    return response.getContainersCount() == 0 ? List.of() : response.getContainers(0).getIdsList();
  }

  /** Returns what a container needs to use these devices. */
  public ContainerAllocateResponse allocate(List<String> ids) throws IOException {
    AllocateRequest.Builder request = AllocateRequest.newBuilder();
    request.addContainersBuilder().addAllIds(ids);
    AllocateResponse response = call("Allocate", stub -> stub.allocate(request.build()));
    if (response.getContainersCount() == 0) {
      throw new IOException("the device plugin's Allocate call returned no container response");
    }
    return response.getContainers(0);
  }

  /** Lets the plugin prepare the devices for a container start, if it asked for that. */
  public void preStart(List<String> ids) throws IOException {
    if (options.getPreStartRequired()) {
      PreStartContainerRequest request =
          PreStartContainerRequest.newBuilder().addAllIds(ids).build();
      call("PreStartContainer", stub -> stub.preStartContainer(request));
    }
  }

  private DevicePluginGrpc.DevicePluginBlockingStub stub() {
    return DevicePluginGrpc.newBlockingStub(channel).withMaxInboundMessageSize(MAX_RESPONSE_BYTES);
  }

  private <T> T call(String method, Function<DevicePluginGrpc.DevicePluginBlockingStub, T> call)
      throws IOException {
    try {
      return call.apply(stub().withDeadlineAfter(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException failure) {
      throw failed(method, failure);
    }
  }

  private static IOException failed(String method, StatusRuntimeException failure) {
    // The description of a timeout differs each time, so repeated events would not be merged.
    String outcome =
        failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
            ? "timed out"
            : "failed: " + failure.getMessage();
    return new IOException("the device plugin's " + method + " call " + outcome, failure);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
