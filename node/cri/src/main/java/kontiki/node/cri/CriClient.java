package kontiki.node.cri;

import static kontiki.node.cri.CriConnection.MUTATION_TIMEOUT_SECONDS;

import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.node.cri.pb.*;

/**
 * A {@link CriRuntime} client over a Unix socket. It uses one connection and reconnects
 * automatically after the container runtime restarts. Every call except an image pull has a
 * deadline. Thread-safe.
 */
public final class CriClient implements CriRuntime, AutoCloseable {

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

  private final CriConnection connection;
  private final ContainerdSnapshotClient snapshots;
  private final Duration pullProgressTimeout;

  private CriClient(Path socket, Duration pullProgressTimeout) {
    this.pullProgressTimeout = pullProgressTimeout;
    this.connection = new CriConnection(socket);
    this.snapshots = new ContainerdSnapshotClient(connection.channel());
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
    return new CriClient(socket, pullProgressTimeout);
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
    return connection.query(stub -> stub.version(VersionRequest.getDefaultInstance()));
  }

  @Override
  public StatusResponse status(boolean verbose) {
    return connection.query(
        stub -> stub.status(StatusRequest.newBuilder().setVerbose(verbose).build()));
  }

  @Override
  public RuntimeConfigResponse runtimeConfig() {
    return connection.query(stub -> stub.runtimeConfig(RuntimeConfigRequest.getDefaultInstance()));
  }

  @Override
  public String runPodSandbox(PodSandboxConfig config, String runtimeHandler) {
    RunPodSandboxRequest request =
        RunPodSandboxRequest.newBuilder()
            .setConfig(config)
            .setRuntimeHandler(runtimeHandler)
            .build();
    return connection
        .uninterruptibly(SANDBOX_TIMEOUT_SECONDS, stub -> stub.runPodSandbox(request))
        .getPodSandboxId();
  }

  @Override
  public void stopPodSandbox(String sandboxId) {
    var request = StopPodSandboxRequest.newBuilder().setPodSandboxId(sandboxId).build();
    tearDown(sandboxId, () -> connection.mutate(stub -> stub.stopPodSandbox(request)));
  }

  @Override
  public void removePodSandbox(String sandboxId) {
    var request = RemovePodSandboxRequest.newBuilder().setPodSandboxId(sandboxId).build();
    tearDown(sandboxId, () -> connection.mutate(stub -> stub.removePodSandbox(request)));
  }

  @Override
  public PodSandboxStatus podSandboxStatus(String sandboxId) {
    var request = PodSandboxStatusRequest.newBuilder().setPodSandboxId(sandboxId).build();
    return connection.query(stub -> stub.podSandboxStatus(request)).getStatus();
  }

  @Override
  public List<PodSandbox> listPodSandboxes(PodSandboxFilter filter) {
    var request = ListPodSandboxRequest.newBuilder().setFilter(filter).build();
    return connection.query(stub -> stub.listPodSandbox(request)).getItemsList();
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
    return connection
        .uninterruptibly(MUTATION_TIMEOUT_SECONDS, stub -> stub.createContainer(request))
        .getContainerId();
  }

  @Override
  public void startContainer(String containerId) {
    var request = StartContainerRequest.newBuilder().setContainerId(containerId).build();
    connection.uninterruptibly(MUTATION_TIMEOUT_SECONDS, stub -> stub.startContainer(request));
  }

  @Override
  public void updateSpec(String containerId, UnaryOperator<byte[]> change) {
    connection.call(() -> {
      new ContainerdContainerClient(connection.channel()).updateSpec(containerId, change);
      return containerId;
    });
  }

  @Override
  public void stopContainer(String containerId, long timeoutSeconds) {
    ignoreNotFound(() -> {
      long seconds = sendOwnStopSignal(containerId, timeoutSeconds) ? 0 : timeoutSeconds;
      var request =
          StopContainerRequest.newBuilder().setContainerId(containerId).setTimeout(seconds).build();
      connection.runtime(MUTATION_TIMEOUT_SECONDS + seconds, stub -> stub.stopContainer(request));
    });
  }

  /** Returns whether the container has a stop signal of its own, and has had its time to exit. */
  private boolean sendOwnStopSignal(String containerId, long timeoutSeconds) {
    String signal =
        timeoutSeconds == 0
            ? ""
            : containerStatus(containerId).getAnnotationsOrDefault(STOP_SIGNAL, "");
    return !signal.isEmpty()
        && connection.call(() ->
            new ContainerdContainerClient(connection.channel())
                .signalAndWait(containerId, Integer.parseInt(signal), timeoutSeconds));
  }

  @Override
  public void removeContainer(String containerId) {
    var request = RemoveContainerRequest.newBuilder().setContainerId(containerId).build();
    ignoreNotFound(() -> connection.mutate(stub -> stub.removeContainer(request)));
  }

  @Override
  public List<Container> listContainers(ContainerFilter filter) {
    var request = ListContainersRequest.newBuilder().setFilter(filter).build();
    return connection.query(stub -> stub.listContainers(request)).getContainersList();
  }

  @Override
  public ContainerStatusResponse containerStatus(String containerId, boolean verbose) {
    var request =
        ContainerStatusRequest.newBuilder().setContainerId(containerId).setVerbose(verbose).build();
    return connection.query(stub -> stub.containerStatus(request));
  }

  @Override
  public void updateContainerResources(String containerId, LinuxContainerResources resources) {
    var request =
        UpdateContainerResourcesRequest.newBuilder()
            .setContainerId(containerId)
            .setLinux(resources)
            .build();
    connection.mutate(stub -> stub.updateContainerResources(request));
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
    connection.runtime(seconds, stub -> stub.checkpointContainer(request));
  }

  @Override
  public void reopenContainerLog(String containerId) {
    var request = ReopenContainerLogRequest.newBuilder().setContainerId(containerId).build();
    connection.mutate(stub -> stub.reopenContainerLog(request));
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
    return connection.runtime(
        deadline, stub -> stub.withMaxInboundMessageSize(MAX_EXEC_OUTPUT_BYTES).execSync(request));
  }

  @Override
  public String exec(ExecRequest request) {
    return connection.query(stub -> stub.exec(request)).getUrl();
  }

  @Override
  public String attach(AttachRequest request) {
    return connection.query(stub -> stub.attach(request)).getUrl();
  }

  @Override
  public String portForward(String sandboxId, List<Integer> ports) {
    var request =
        PortForwardRequest.newBuilder().setPodSandboxId(sandboxId).addAllPort(ports).build();
    return connection.query(stub -> stub.portForward(request)).getUrl();
  }

  @Override
  public List<ContainerStats> listContainerStats(ContainerStatsFilter filter) {
    var request = ListContainerStatsRequest.newBuilder().setFilter(filter).build();
    return connection.query(stub -> stub.listContainerStats(request)).getStatsList();
  }

  @Override
  public List<PodSandboxStats> listPodSandboxStats(PodSandboxStatsFilter filter) {
    var request = ListPodSandboxStatsRequest.newBuilder().setFilter(filter).build();
    return connection.query(stub -> stub.listPodSandboxStats(request)).getStatsList();
  }

  @Override
  public List<Image> listImages() {
    return connection
        .queryImages(stub -> stub.listImages(ListImagesRequest.getDefaultInstance()))
        .getImagesList();
  }

  @Override
  public Optional<Image> imageStatus(ImageSpec image) {
    var request = ImageStatusRequest.newBuilder().setImage(image).build();
    ImageStatusResponse response = connection.queryImages(stub -> stub.imageStatus(request));
    return response.hasImage() ? Optional.of(response.getImage()) : Optional.empty();
  }

  @Override
  public String pullImage(ImageSpec image, AuthConfig auth, PodSandboxConfig sandboxConfig) {
    var builder = PullImageRequest.newBuilder().setImage(image).setSandboxConfig(sandboxConfig);
    // containerd uses the credentials of its configuration only if the request has none at all.
    var request =
        (auth.equals(AuthConfig.getDefaultInstance()) ? builder : builder.setAuth(auth)).build();
    ManagedChannel channel = connection.channel();
    PullWatchdog watchdog = new PullWatchdog(channel, this::imageFilesystems, pullProgressTimeout);
    return connection
        .call(() -> watchdog.await(ImageServiceGrpc.newFutureStub(channel).pullImage(request)))
        .getImageRef();
  }

  @Override
  public void removeImage(ImageSpec image) {
    var request = RemoveImageRequest.newBuilder().setImage(image).build();
    ignoreNotFound(
        () -> connection.image(MUTATION_TIMEOUT_SECONDS, stub -> stub.removeImage(request)));
  }

  @Override
  public List<FilesystemUsage> imageFilesystems() {
    return connection
        .queryImages(stub -> stub.imageFsInfo(ImageFsInfoRequest.getDefaultInstance()))
        .getImageFilesystemsList();
  }

  @Override
  public List<FilesystemUsage> containerFilesystems() {
    var info =
        connection.queryImages(stub -> stub.imageFsInfo(ImageFsInfoRequest.getDefaultInstance()));
    return info.getContainerFilesystemsCount() > 0
        ? info.getContainerFilesystemsList()
        : info.getImageFilesystemsList();
  }

  @Override
  public String verboseImageInfo(ImageSpec image) {
    var request = ImageStatusRequest.newBuilder().setImage(image).setVerbose(true).build();
    return connection.queryImages(stub -> stub.imageStatus(request)).getInfoOrDefault("info", "");
  }

  @Override
  public List<ImageMount> holdFiles(String key, ImageSpec image) {
    String imageInfo = verboseImageInfo(image);
    String snapshotter = ContainerdSnapshotClient.snapshotter(imageFilesystems());
    return connection.call(() ->
        snapshots.getOrCreateView(snapshotter, key, ContainerdSnapshotClient.chainId(imageInfo)));
  }

  @Override
  public byte[] imageConfig(String imageId) {
    return connection.call(
        () -> ContainerdContentClient.imageConfig(connection.channel(), imageId));
  }

  @Override
  public void releaseFiles(String key) {
    try {
      String snapshotter = ContainerdSnapshotClient.snapshotter(imageFilesystems());
      connection.call(() -> {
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
    connection.close();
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
