package kontiki.node.kubelet.csi;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.node.csi.pb.*;
import kontiki.node.csi.pb.NodeExpandVolumeRequest;
import kontiki.node.csi.pb.NodeGetInfoResponse;
import kontiki.node.csi.pb.NodeGetVolumeStatsRequest;
import kontiki.node.csi.pb.NodeGetVolumeStatsResponse;
import kontiki.node.csi.pb.NodePublishVolumeRequest;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.csi.pb.NodeStageVolumeRequest;
import kontiki.node.csi.pb.NodeUnpublishVolumeRequest;
import kontiki.node.csi.pb.NodeUnstageVolumeRequest;
import kontiki.node.csi.pb.PluginInfo;
import kontiki.node.csi.pb.VolumeUsage;
import kontiki.node.kubelet.mount.LinuxMounter;

/**
 * A minimal CSI driver whose volumes are directories, or devices that are all {@code /dev/zero}. It
 * records each call, and can inject a failure after performing the call.
 */
public final class FakeCsiDriver extends NodeGrpc.NodeImplBase implements AutoCloseable {
  volatile int maxVolumes = 9;
  volatile Status failure = Status.INTERNAL;

  private final String name;
  private final Path kubelet;
  private final Path volumes;
  private final Set<Type> capabilities;
  private final LinuxMounter mounts = new LinuxMounter();
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();
  private final Set<String> forgotten = ConcurrentHashMap.newKeySet();
  private final List<NodePublishVolumeRequest> published = new CopyOnWriteArrayList<>();
  private final Map<String, Map<String, String>> secrets = new ConcurrentHashMap<>();
  private final Map<String, CallAction> callHooks = new ConcurrentHashMap<>();
  private final List<Server> servers = new ArrayList<>();
  private final MultiThreadIoEventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

  /**
   * Creates a driver that registers with a kubelet.
   *
   * @param kubelet the kubelet's root directory
   * @param volumes the parent of the volume directories
   */
  public FakeCsiDriver(String name, Path kubelet, Path volumes, Type... capabilities)
      throws IOException {
    this.name = name;
    this.kubelet = kubelet;
    this.volumes = volumes;
    this.capabilities = Set.of(capabilities);
    start();
  }

  private Path socket() {
    return kubelet.resolve("plugins").resolve(name + ".sock");
  }

  /** Starts listening. Can be called again after the driver was killed. */
  public void start() throws IOException {
    Files.createDirectories(socket().getParent());
    servers.add(serve(socket(), this));
    register();
  }

  /** Requests registration on a newly created socket. */
  public void register() throws IOException {
    Path registration = kubelet.resolve("plugins_registry").resolve(name + "-reg.sock");
    Files.createDirectories(registration.getParent());
    Files.deleteIfExists(registration);
    servers.add(serve(registration, new Registration()));
  }

  private Server serve(Path socket, BindableService service) throws IOException {
    return NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
        .channelType(EpollServerDomainSocketChannel.class)
        .bossEventLoopGroup(loop)
        .workerEventLoopGroup(loop)
        .addService(service)
        .build()
        .start();
  }

  /** Stops as if killed, leaving its mounts in place. */
  public void kill() {
    servers.forEach(Server::shutdownNow);
    servers.clear();
  }

  @Override
  public void close() {
    kill();
    var _ = loop.shutdownGracefully();
  }

  /** Makes the next call with this name fail. */
  public void fail(String call) {
    failing.add(call);
  }

  /** Runs an action before the next call with this name responds. */
  public void during(String call, CallAction action) {
    callHooks.put(call, action);
  }

  /** Forgets a volume but leaves it mounted, like a driver that kept its state in its container. */
  public void forget(String volume) {
    forgotten.add(volume);
  }

  /** Returns the calls received for a volume, such as {@code publish}. */
  public List<String> calls(String volume) {
    return calls.stream()
        .filter(call -> call.endsWith(" " + volume))
        .map(call -> call.substring(0, call.indexOf(' ')))
        .toList();
  }

  /** Returns the last NodePublishVolume request for a volume. */
  public NodePublishVolumeRequest published(String volume) {
    return published.stream()
        .filter(request -> request.getVolumeId().equals(volume))
        .reduce((one, next) -> next)
        .orElseThrow();
  }

  /** Returns the secrets of the last call with this name for a volume. */
  public Map<String, String> secrets(String call, String volume) {
    return secrets.getOrDefault(call + " " + volume, Map.of());
  }

  /** Returns the directory of a volume. */
  public Path files(String volume) throws IOException {
    return Files.createDirectories(volumes.resolve(volume));
  }

  private final class Registration extends RegistrationGrpc.RegistrationImplBase {
    @Override
    public void getInfo(InfoRequest request, StreamObserver<PluginInfo> observer) {
      reply(
          observer,
          PluginInfo.newBuilder()
              .setType("CSIPlugin")
              .setName(name)
              .setEndpoint(socket().toString())
              .addSupportedVersions("1.0.0")
              .build());
    }

    @Override
    public void notifyRegistrationStatus(
        RegistrationStatus request, StreamObserver<RegistrationStatusResponse> observer) {
      calls.add((request.getPluginRegistered() ? "registered " : "refused ") + name);
      reply(observer, RegistrationStatusResponse.getDefaultInstance());
    }
  }

  private static <T> void reply(StreamObserver<T> observer, T response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  /** One step of a call. */
  public interface CallAction {
    void run() throws IOException;
  }

  private <T> void handleCall(
      StreamObserver<T> observer, String call, String volume, CallAction action, T response) {
    calls.add(call + " " + volume);
    if (forgotten.contains(volume)) {
      // Real drivers return either NOT_FOUND or success for an unknown volume.
      if (call.equals("unpublish")) {
        observer.onError(Status.NOT_FOUND.withDescription("no such volume").asException());
      } else {
        reply(observer, response);
      }
      return;
    }
    try {
      action.run();
      CallAction hook = callHooks.remove(call);
      if (hook != null) {
        hook.run();
      }
    } catch (IOException failed) {
      observer.onError(Status.INTERNAL.withDescription(failed.toString()).asException());
      return;
    }
    if (failing.remove(call)) {
      observer.onError(this.failure.withDescription("told to fail").asException());
    } else {
      reply(observer, response);
    }
  }

  @Override
  public void nodeGetInfo(
      NodeGetInfoRequest request, StreamObserver<NodeGetInfoResponse> observer) {
    reply(
        observer,
        NodeGetInfoResponse.newBuilder()
            .setNodeId("node-7")
            .setMaxVolumesPerNode(maxVolumes)
            .setAccessibleTopology(Topology.newBuilder().putSegments("topology.test/rack", "r1"))
            .build());
  }

  @Override
  public void nodeGetCapabilities(
      NodeGetCapabilitiesRequest request, StreamObserver<NodeGetCapabilitiesResponse> observer) {
    var response = NodeGetCapabilitiesResponse.newBuilder();
    capabilities.forEach(type ->
        response.addCapabilities(
            NodeServiceCapability.newBuilder()
                .setRpc(NodeServiceCapability.RPC.newBuilder().setType(type))));
    reply(observer, response.build());
  }

  @Override
  public void nodeStageVolume(
      NodeStageVolumeRequest request, StreamObserver<NodeStageVolumeResponse> observer) {
    String volume = request.getVolumeId();
    Path place = Path.of(request.getStagingTargetPath());
    secrets.put("stage " + volume, request.getSecretsMap());
    handleCall(
        observer,
        "stage",
        volume,
        () -> {
          if (request.getVolumeCapability().hasMount()) {
            show(files(volume), place);
          }
        },
        NodeStageVolumeResponse.getDefaultInstance());
  }

  private void show(Path what, Path place) throws IOException {
    if (!mounts.isMounted(place)) {
      mounts.bind(what, place);
    }
  }

  @Override
  public void nodeUnstageVolume(
      NodeUnstageVolumeRequest request, StreamObserver<NodeUnstageVolumeResponse> observer) {
    handleCall(
        observer,
        "unstage",
        request.getVolumeId(),
        () -> mounts.unmountBelow(Path.of(request.getStagingTargetPath())),
        NodeUnstageVolumeResponse.getDefaultInstance());
  }

  @Override
  public void nodePublishVolume(
      NodePublishVolumeRequest request, StreamObserver<NodePublishVolumeResponse> observer) {
    String volume = request.getVolumeId();
    Path target = Path.of(request.getTargetPath());
    published.add(request);
    secrets.put("publish " + volume, request.getSecretsMap());
    handleCall(
        observer,
        "publish",
        volume,
        () -> {
          if (request.getVolumeCapability().hasBlock()) {
            if (Files.notExists(target)) {
              Files.createFile(target);
            }
            show(Path.of("/dev/zero"), target);
          } else {
            Files.createDirectories(target);
            show(files(volume), target);
          }
        },
        NodePublishVolumeResponse.getDefaultInstance());
  }

  @Override
  public void nodeUnpublishVolume(
      NodeUnpublishVolumeRequest request, StreamObserver<NodeUnpublishVolumeResponse> observer) {
    Path target = Path.of(request.getTargetPath());
    handleCall(
        observer,
        "unpublish",
        request.getVolumeId(),
        () -> {
          mounts.unmountBelow(target);
          Files.deleteIfExists(target);
        },
        NodeUnpublishVolumeResponse.getDefaultInstance());
  }

  @Override
  public void nodeExpandVolume(
      NodeExpandVolumeRequest request, StreamObserver<NodeExpandVolumeResponse> observer) {
    secrets.put("expand " + request.getVolumeId(), request.getSecretsMap());
    handleCall(
        observer,
        "expand",
        request.getVolumeId(),
        () -> {},
        NodeExpandVolumeResponse.getDefaultInstance());
  }

  @Override
  public void nodeGetVolumeStats(
      NodeGetVolumeStatsRequest request, StreamObserver<NodeGetVolumeStatsResponse> observer) {
    if (failing.remove("stats")) {
      observer.onError(Status.INTERNAL.withDescription("told to fail").asException());
      return;
    }
    reply(
        observer,
        NodeGetVolumeStatsResponse.newBuilder()
            .addUsage(
                VolumeUsage.newBuilder()
                    .setUnit(VolumeUsage.Unit.BYTES)
                    .setTotal(1000)
                    .setUsed(300)
                    .setAvailable(700))
            .build());
  }
}
