package kontiki.node.cri;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.node.cri.pb.*;
import kontiki.node.cri.pb.ContentGrpc;
import kontiki.node.cri.pb.ReadContentRequest;
import kontiki.node.cri.pb.RuntimeConfigRequest;
import kontiki.node.cri.pb.RuntimeConfigResponse;

/**
 * A {@link CriRuntime} client over a Unix socket. It uses one connection and reconnects
 * automatically after the container runtime restarts. Every call except an image pull has a
 * deadline. Thread-safe.
 */
public final class CriClient implements CriRuntime, AutoCloseable {
  /** The timeout for read-only calls. */
  static final int QUERY_TIMEOUT_SECONDS = 20;

  private static final int MAX_IMAGE_CONFIG_BYTES = 1 << 20;

  /** The timeout for mutating calls; matches the kubelet's default runtime request timeout. */
  static final int MUTATION_TIMEOUT_SECONDS = 120;

  /** Creating a sandbox calls CNI plugins, which may be serialized. */
  static final int SANDBOX_TIMEOUT_SECONDS = 240;

  /** A pull has no overall timeout, but fails after this long without progress. */
  private static final Duration PULL_PROGRESS_TIMEOUT = Duration.ofMinutes(3);

  /** The timeout for an exec that does not specify one. */
  static final int EXEC_TIMEOUT_SECONDS = 600;

  /** An exec with more output fails, because the whole output is held in memory. */
  static final int MAX_EXEC_OUTPUT_BYTES = 1 << 20;

  /** Added to the deadline of a call whose timeout the runtime enforces itself. */
  static final int GRACE_SECONDS = 10;

  private final ManagedChannel channel;
  private final UnixSockets sockets;
  private final ContainerdSnapshotClient snapshots;
  private final Duration pullProgressTimeout;

  private CriClient(ManagedChannel channel, UnixSockets sockets, Duration pullProgressTimeout) {
    this.pullProgressTimeout = pullProgressTimeout;
    this.channel = channel;
    this.sockets = sockets;
    this.snapshots = new ContainerdSnapshotClient(channel);
  }

  /**
   * Opens a client, which connects on the first call.
   *
   * @param endpoint a path or {@code unix:///path}
   */
  public static CriClient open(String endpoint) {
    return open(socketPath(endpoint));
  }

  /** Opens a client for a socket file, which need not exist yet. */
  public static CriClient open(Path socket) {
    return open(socket, PULL_PROGRESS_TIMEOUT);
  }

  /** Opens a client whose image pulls fail after the given time without progress. */
  public static CriClient open(Path socket, Duration pullProgressTimeout) {
    UnixSockets sockets = new UnixSockets("cri");
    return new CriClient(sockets.channel(socket), sockets, pullProgressTimeout);
  }

  /** Takes an endpoint in the format of {@code --container-runtime-endpoint}. */
  public static Path socketPath(String endpoint) {
    String path =
        endpoint.startsWith("unix://") ? endpoint.substring("unix://".length()) : endpoint;
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException(
          "container runtime endpoint \""
              + endpoint
              + "\" is not a unix socket: write it as unix:///path/to/socket");
    }
    return Path.of(path);
  }

  @Override
  public VersionResponse version() {
    return runtime(
        QUERY_TIMEOUT_SECONDS, stub -> stub.version(VersionRequest.getDefaultInstance()));
  }

  @Override
  public StatusResponse status(boolean verbose) {
    return runtime(
        QUERY_TIMEOUT_SECONDS,
        stub -> stub.status(StatusRequest.newBuilder().setVerbose(verbose).build()));
  }

  @Override
  public RuntimeConfigResponse runtimeConfig() {
    return runtime(
        QUERY_TIMEOUT_SECONDS,
        stub -> stub.runtimeConfig(RuntimeConfigRequest.getDefaultInstance()));
  }

  @Override
  public String runPodSandbox(PodSandboxConfig config, String runtimeHandler) {
    RunPodSandboxRequest request =
        RunPodSandboxRequest.newBuilder()
            .setConfig(config)
            .setRuntimeHandler(runtimeHandler)
            .build();
    return uninterruptibly(SANDBOX_TIMEOUT_SECONDS, stub -> stub.runPodSandbox(request))
        .getPodSandboxId();
  }

  @Override
  public void stopPodSandbox(String sandboxId) {
    var request = StopPodSandboxRequest.newBuilder().setPodSandboxId(sandboxId).build();
    tearDown(
        sandboxId, () -> runtime(MUTATION_TIMEOUT_SECONDS, stub -> stub.stopPodSandbox(request)));
  }

  @Override
  public void removePodSandbox(String sandboxId) {
    var request = RemovePodSandboxRequest.newBuilder().setPodSandboxId(sandboxId).build();
    tearDown(
        sandboxId, () -> runtime(MUTATION_TIMEOUT_SECONDS, stub -> stub.removePodSandbox(request)));
  }

  @Override
  public PodSandboxStatus podSandboxStatus(String sandboxId) {
    var request = PodSandboxStatusRequest.newBuilder().setPodSandboxId(sandboxId).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.podSandboxStatus(request)).getStatus();
  }

  @Override
  public List<PodSandbox> listPodSandboxes(PodSandboxFilter filter) {
    var request = ListPodSandboxRequest.newBuilder().setFilter(filter).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.listPodSandbox(request)).getItemsList();
  }

  @Override
  public String createContainer(
      String sandboxId, ContainerConfig config, PodSandboxConfig sandboxConfig) {
    var request =
        CreateContainerRequest.newBuilder()
            .setPodSandboxId(sandboxId)
            .setConfig(config)
            .setSandboxConfig(sandboxConfig)
            .build();
    return uninterruptibly(MUTATION_TIMEOUT_SECONDS, stub -> stub.createContainer(request))
        .getContainerId();
  }

  @Override
  public void startContainer(String containerId) {
    var request = StartContainerRequest.newBuilder().setContainerId(containerId).build();
    uninterruptibly(MUTATION_TIMEOUT_SECONDS, stub -> stub.startContainer(request));
  }

  @Override
  public void stopContainer(String containerId, long timeoutSeconds) {
    var request =
        StopContainerRequest.newBuilder()
            .setContainerId(containerId)
            .setTimeout(timeoutSeconds)
            .build();
    ignoreNotFound(() ->
        runtime(MUTATION_TIMEOUT_SECONDS + timeoutSeconds, stub -> stub.stopContainer(request)));
  }

  @Override
  public void removeContainer(String containerId) {
    var request = RemoveContainerRequest.newBuilder().setContainerId(containerId).build();
    ignoreNotFound(() -> runtime(MUTATION_TIMEOUT_SECONDS, stub -> stub.removeContainer(request)));
  }

  @Override
  public List<Container> listContainers(ContainerFilter filter) {
    var request = ListContainersRequest.newBuilder().setFilter(filter).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.listContainers(request)).getContainersList();
  }

  @Override
  public ContainerStatusResponse containerStatus(String containerId, boolean verbose) {
    var request =
        ContainerStatusRequest.newBuilder().setContainerId(containerId).setVerbose(verbose).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.containerStatus(request));
  }

  @Override
  public void updateContainerResources(String containerId, LinuxContainerResources resources) {
    var request =
        UpdateContainerResourcesRequest.newBuilder()
            .setContainerId(containerId)
            .setLinux(resources)
            .build();
    runtime(MUTATION_TIMEOUT_SECONDS, stub -> stub.updateContainerResources(request));
  }

  @Override
  public void checkpointContainer(String containerId, String location, long timeoutSeconds) {
    int seconds =
        timeoutSeconds > 0
            ? (int) Math.min(timeoutSeconds, Integer.MAX_VALUE)
            : MUTATION_TIMEOUT_SECONDS;
    var request =
        CheckpointContainerRequest.newBuilder()
            .setContainerId(containerId)
            .setLocation(location)
            .setTimeout(seconds)
            .build();
    runtime(seconds, stub -> stub.checkpointContainer(request));
  }

  @Override
  public void reopenContainerLog(String containerId) {
    var request = ReopenContainerLogRequest.newBuilder().setContainerId(containerId).build();
    runtime(MUTATION_TIMEOUT_SECONDS, stub -> stub.reopenContainerLog(request));
  }

  @Override
  public ExecSyncResponse execSync(String containerId, List<String> command, long timeoutSeconds) {
    var request =
        ExecSyncRequest.newBuilder()
            .setContainerId(containerId)
            .addAllCmd(command)
            .setTimeout(timeoutSeconds)
            .build();
    long deadline = timeoutSeconds == 0 ? EXEC_TIMEOUT_SECONDS : timeoutSeconds + GRACE_SECONDS;
    return runtime(
        deadline, stub -> stub.withMaxInboundMessageSize(MAX_EXEC_OUTPUT_BYTES).execSync(request));
  }

  @Override
  public String exec(ExecRequest request) {
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.exec(request)).getUrl();
  }

  @Override
  public String attach(AttachRequest request) {
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.attach(request)).getUrl();
  }

  @Override
  public String portForward(String sandboxId, List<Integer> ports) {
    var request =
        PortForwardRequest.newBuilder().setPodSandboxId(sandboxId).addAllPort(ports).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.portForward(request)).getUrl();
  }

  @Override
  public List<ContainerStats> listContainerStats(ContainerStatsFilter filter) {
    var request = ListContainerStatsRequest.newBuilder().setFilter(filter).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.listContainerStats(request)).getStatsList();
  }

  @Override
  public List<PodSandboxStats> listPodSandboxStats(PodSandboxStatsFilter filter) {
    var request = ListPodSandboxStatsRequest.newBuilder().setFilter(filter).build();
    return runtime(QUERY_TIMEOUT_SECONDS, stub -> stub.listPodSandboxStats(request)).getStatsList();
  }

  @Override
  public List<Image> listImages() {
    return image(
            QUERY_TIMEOUT_SECONDS, stub -> stub.listImages(ListImagesRequest.getDefaultInstance()))
        .getImagesList();
  }

  @Override
  public Optional<Image> imageStatus(ImageSpec image) {
    var request = ImageStatusRequest.newBuilder().setImage(image).build();
    ImageStatusResponse response = image(QUERY_TIMEOUT_SECONDS, stub -> stub.imageStatus(request));
    return response.hasImage() ? Optional.of(response.getImage()) : Optional.empty();
  }

  @Override
  public String pullImage(ImageSpec image, AuthConfig auth, PodSandboxConfig sandboxConfig) {
    var builder = PullImageRequest.newBuilder().setImage(image).setSandboxConfig(sandboxConfig);
    // containerd uses the credentials of its configuration only if the request has none at all.
    var request =
        (auth.equals(AuthConfig.getDefaultInstance()) ? builder : builder.setAuth(auth)).build();
    PullWatchdog watchdog = new PullWatchdog(channel, this::imageFilesystems, pullProgressTimeout);
    return call(() -> watchdog.await(ImageServiceGrpc.newFutureStub(channel).pullImage(request)))
        .getImageRef();
  }

  @Override
  public void removeImage(ImageSpec image) {
    var request = RemoveImageRequest.newBuilder().setImage(image).build();
    ignoreNotFound(() -> image(MUTATION_TIMEOUT_SECONDS, stub -> stub.removeImage(request)));
  }

  @Override
  public List<FilesystemUsage> imageFilesystems() {
    return image(
            QUERY_TIMEOUT_SECONDS,
            stub -> stub.imageFsInfo(ImageFsInfoRequest.getDefaultInstance()))
        .getImageFilesystemsList();
  }

  @Override
  public List<FilesystemUsage> containerFilesystems() {
    var info =
        image(
            QUERY_TIMEOUT_SECONDS,
            stub -> stub.imageFsInfo(ImageFsInfoRequest.getDefaultInstance()));
    return info.getContainerFilesystemsCount() > 0
        ? info.getContainerFilesystemsList()
        : info.getImageFilesystemsList();
  }

  @Override
  public String verboseImageInfo(ImageSpec image) {
    var request = ImageStatusRequest.newBuilder().setImage(image).setVerbose(true).build();
    return image(QUERY_TIMEOUT_SECONDS, stub -> stub.imageStatus(request))
        .getInfoOrDefault("info", "");
  }

  @Override
  public List<ImageMount> holdFiles(String key, ImageSpec image) {
    String imageInfo = verboseImageInfo(image);
    String snapshotter = ContainerdSnapshotClient.snapshotter(imageFilesystems());
    return call(() ->
        snapshots.getOrCreateView(snapshotter, key, ContainerdSnapshotClient.chainId(imageInfo)));
  }

  /** In containerd, an image's ID is the digest of its configuration. */
  @Override
  public byte[] imageConfig(String imageId) {
    var request = ReadContentRequest.newBuilder().setDigest(imageId).build();
    return call(() -> {
      ByteArrayOutputStream config = new ByteArrayOutputStream();
      ContentGrpc.newBlockingStub(channel)
          .withInterceptors(ContainerdSnapshotClient.criNamespace())
          .withDeadlineAfter(QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .read(request)
          .forEachRemaining(chunk -> {
            if (config.size() + chunk.getData().size() > MAX_IMAGE_CONFIG_BYTES) {
              throw new CriException(
                  CriException.Reason.FAILED, "the image's configuration is larger than 1 MiB");
            }
            config.writeBytes(chunk.getData().toByteArray());
          });
      return config.toByteArray();
    });
  }

  @Override
  public void releaseFiles(String key) {
    try {
      String snapshotter = ContainerdSnapshotClient.snapshotter(imageFilesystems());
      call(() -> {
        snapshots.release(snapshotter, key);
        return key;
      });
    } catch (CriException failure) {
      if (failure.reason() != CriException.Reason.NOT_FOUND
          && failure.reason() != CriException.Reason.UNIMPLEMENTED) {
        throw failure;
      }
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    sockets.close();
  }

  private <T> T runtime(
      long seconds, Function<RuntimeServiceGrpc.RuntimeServiceBlockingStub, T> call) {
    return call(() ->
        call.apply(
            RuntimeServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(seconds, TimeUnit.SECONDS)));
  }

  /** Makes a call that an interrupt can prevent but not cancel. Keeps the interrupt status. */
  private <T> T uninterruptibly(
      long seconds, Function<RuntimeServiceGrpc.RuntimeServiceFutureStub, Future<T>> call) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CriException(CriException.Reason.FAILED, "interrupted before the call was sent");
    }
    var stub =
        RuntimeServiceGrpc.newFutureStub(channel).withDeadlineAfter(seconds, TimeUnit.SECONDS);
    return call(() -> {
      try {
        return Uninterruptibles.getUninterruptibly(call.apply(stub));
      } catch (ExecutionException failed) {
        throw Status.fromThrowable(failed).asRuntimeException();
      }
    });
  }

  private <T> T image(long seconds, Function<ImageServiceGrpc.ImageServiceBlockingStub, T> call) {
    return call(() ->
        call.apply(
            ImageServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(seconds, TimeUnit.SECONDS)));
  }

  private <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException failure) {
      CriException.Reason reason = reason(failure.getStatus());
      if (reason == CriException.Reason.UNAVAILABLE) {
        // Make the next call reconnect immediately instead of backing off.
        channel.resetConnectBackoff();
      }
      String description = failure.getStatus().getDescription();
      throw new CriException(
          reason,
          description == null ? failure.getStatus().getCode().toString() : description,
          failure);
    }
  }

  private static CriException.Reason reason(Status status) {
    return switch (status.getCode()) {
      case NOT_FOUND -> CriException.Reason.NOT_FOUND;
      case UNAVAILABLE -> CriException.Reason.UNAVAILABLE;
      case DEADLINE_EXCEEDED -> CriException.Reason.DEADLINE_EXCEEDED;
      case UNIMPLEMENTED -> CriException.Reason.UNIMPLEMENTED;
      case OK,
          CANCELLED,
          UNKNOWN,
          INVALID_ARGUMENT,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          RESOURCE_EXHAUSTED,
          FAILED_PRECONDITION,
          ABORTED,
          OUT_OF_RANGE,
          INTERNAL,
          DATA_LOSS,
          UNAUTHENTICATED ->
          CriException.Reason.FAILED;
    };
  }

  private static void tearDown(String sandboxId, Runnable call) {
    CniResults.tearDown(sandboxId, () -> ignoreNotFound(call));
  }

  private static void ignoreNotFound(Runnable call) {
    try {
      call.run();
    } catch (CriException failure) {
      if (failure.reason() != CriException.Reason.NOT_FOUND) {
        throw failure;
      }
    }
  }
}
