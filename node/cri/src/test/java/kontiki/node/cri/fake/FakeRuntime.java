package kontiki.node.cri.fake;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriException.Reason;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.AttachRequest;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ContainerStats;
import kontiki.node.cri.pb.ContainerStatsFilter;
import kontiki.node.cri.pb.ContainerStatus;
import kontiki.node.cri.pb.ContainerStatusResponse;
import kontiki.node.cri.pb.ExecRequest;
import kontiki.node.cri.pb.ExecSyncResponse;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.cri.pb.NamespaceMode;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.cri.pb.PodSandboxMetadata;
import kontiki.node.cri.pb.PodSandboxState;
import kontiki.node.cri.pb.PodSandboxStats;
import kontiki.node.cri.pb.PodSandboxStatsFilter;
import kontiki.node.cri.pb.PodSandboxStatus;
import kontiki.node.cri.pb.RuntimeCondition;
import kontiki.node.cri.pb.RuntimeStatus;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.cri.pb.VersionResponse;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory container runtime that passes the same contract tests as a real one. A container
 * whose command ends in {@code exit N} exits immediately with that code. Any other runs until it is
 * stopped (exit code 137) or {@link #exit} is called. Thread-safe.
 */
public final class FakeRuntime implements CriRuntime {
  private static final int KILLED_EXIT_CODE = 137;

  private final InstantSource clock;
  private final Map<String, Image> images = new LinkedHashMap<>();
  private final Map<String, FakeSandbox> sandboxes = new LinkedHashMap<>();
  private final Map<String, FakeContainer> containers = new LinkedHashMap<>();
  private boolean networkReady = true;
  private boolean reachable = true;
  private volatile String runtimeName = "fake";
  private volatile String runtimeVersion = "1";
  private @Nullable CriException nextSandboxFailure;
  private boolean failsSandboxes;
  private int exitCodeOfCommands;
  private long lastId;
  private int imageLists;
  private int containerLists;

  public FakeRuntime(InstantSource clock) {
    this.clock = clock;
  }

  /** Adds an image without pulling it. */
  public synchronized void addImage(String name) {
    images.put(
        name, Image.newBuilder().setId("sha256:" + name).addRepoTags(name).setSize(1).build());
  }

  /** Adds an image under its first tag. */
  public synchronized void addImage(Image image) {
    images.put(image.getRepoTags(0), image);
  }

  /** Simulates the exit of a running container's process. */
  public synchronized void exit(String containerId, int code) {
    container(containerId).exit(code, nanos());
  }

  /** Kills a sandbox and all its containers, as a crash of its shim would. */
  public synchronized void killSandbox(String sandboxId) {
    stopPodSandbox(sandboxId);
  }

  /** Kills only the sandbox's own process, so that its containers keep running. */
  public synchronized void killPauseProcess(String sandboxId) {
    sandbox(sandboxId).state = PodSandboxState.SANDBOX_NOTREADY;
  }

  /** Sets the NetworkReady condition of the runtime status. */
  public synchronized void networkReady(boolean ready) {
    networkReady = ready;
  }

  /** Fails the next sandbox creation after its name is reserved, as a CNI plugin failure does. */
  public synchronized void failNextSandbox(String message) {
    nextSandboxFailure = new CriException(Reason.FAILED, message);
  }

  /** Fails every sandbox creation like {@link #failNextSandbox}, or stops doing so. */
  public synchronized void failSandboxes(boolean fail) {
    failsSandboxes = fail;
  }

  /** Makes status requests fail, as they do while the runtime restarts. */
  public synchronized void setReachable(boolean reachable) {
    this.reachable = reachable;
  }

  /** Sets the name and version that the runtime reports, from which a kubelet infers features. */
  public void setVersion(String name, String version) {
    runtimeName = name;
    runtimeVersion = version;
  }

  /** Sets the exit code of subsequent exec commands. */
  public synchronized void exitCodeOfCommands(int code) {
    exitCodeOfCommands = code;
  }

  /** Returns the config of each sandbox. */
  public synchronized List<PodSandboxConfig> sandboxConfigs() {
    return sandboxes.values().stream().map(sandbox -> sandbox.config).toList();
  }

  @Override
  public VersionResponse version() {
    return VersionResponse.newBuilder()
        .setVersion("0.1.0")
        .setRuntimeName(runtimeName)
        .setRuntimeVersion(runtimeVersion)
        .setRuntimeApiVersion("v1")
        .build();
  }

  private void requireReachable() {
    if (!reachable) {
      throw new CriException(Reason.UNAVAILABLE, "connection refused");
    }
  }

  @Override
  public synchronized StatusResponse status(boolean verbose) {
    requireReachable();
    RuntimeCondition.Builder network =
        RuntimeCondition.newBuilder().setType("NetworkReady").setStatus(networkReady);
    if (!networkReady) {
      network.setReason("NetworkPluginNotReady").setMessage("cni plugin not initialized");
    }
    return StatusResponse.newBuilder()
        .setStatus(
            RuntimeStatus.newBuilder()
                .addConditions(
                    RuntimeCondition.newBuilder().setType("RuntimeReady").setStatus(true))
                .addConditions(network))
        .build();
  }

  @Override
  public synchronized String runPodSandbox(PodSandboxConfig config, String runtimeHandler) {
    for (FakeSandbox sandbox : sandboxes.values()) {
      if (sandbox.config.getMetadata().equals(config.getMetadata())) {
        throw new CriException(
            Reason.FAILED, "name \"" + name(config.getMetadata()) + "\" is reserved");
      }
    }
    if (failsSandboxes) {
      failNextSandbox("failed to setup network for sandbox");
    }
    String id = newId();
    boolean ownNetwork =
        config.getLinux().getSecurityContext().getNamespaceOptions().getNetwork()
            != NamespaceMode.NODE;
    FakeSandbox sandbox =
        new FakeSandbox(
            id,
            config,
            // Like containerd 1.6, which sets the time only after the network setup.
            nextSandboxFailure == null ? nanos() : 0,
            ownNetwork ? "10.244.%d.%d".formatted(lastId / 250 % 250, 2 + lastId % 250) : "");
    sandboxes.put(id, sandbox);
    CriException failure = nextSandboxFailure;
    if (failure != null) {
      nextSandboxFailure = null;
      sandbox.state = PodSandboxState.SANDBOX_NOTREADY;
      throw failure;
    }
    return id;
  }

  @Override
  public synchronized void stopPodSandbox(String sandboxId) {
    FakeSandbox sandbox = sandboxes.get(sandboxId);
    if (sandbox == null) {
      return;
    }
    sandbox.state = PodSandboxState.SANDBOX_NOTREADY;
    containers.values().stream()
        .filter(container -> container.sandboxId.equals(sandboxId))
        .forEach(container -> container.exit(KILLED_EXIT_CODE, nanos()));
  }

  @Override
  public synchronized void removePodSandbox(String sandboxId) {
    stopPodSandbox(sandboxId);
    sandboxes.remove(sandboxId);
    containers.values().removeIf(container -> container.sandboxId.equals(sandboxId));
  }

  @Override
  public synchronized PodSandboxStatus podSandboxStatus(String sandboxId) {
    return sandbox(sandboxId).status();
  }

  @Override
  public synchronized List<PodSandbox> listPodSandboxes(PodSandboxFilter filter) {
    return sandboxes.values().stream()
        .filter(sandbox -> sandbox.matches(filter))
        .map(FakeSandbox::toListItem)
        .toList();
  }

  @Override
  public synchronized String createContainer(
      String sandboxId, ContainerConfig config, PodSandboxConfig sandboxConfig) {
    FakeSandbox sandbox = sandbox(sandboxId);
    if (sandbox.state != PodSandboxState.SANDBOX_READY) {
      throw new CriException(Reason.NOT_FOUND, "sandbox " + sandboxId + " has no running task");
    }
    Image image = images.get(config.getImage().getImage());
    if (image == null) {
      image =
          images.values().stream()
              .filter(candidate -> candidate.getId().equals(config.getImage().getImage()))
              .findFirst()
              .orElseThrow(() ->
                  new CriException(
                      Reason.NOT_FOUND, "image " + config.getImage().getImage() + " not found"));
    }
    String id = newId();
    containers.put(
        id,
        new FakeContainer(
            sandboxId,
            config,
            ContainerStatus.newBuilder()
                .setId(id)
                .setMetadata(config.getMetadata())
                .setState(ContainerState.CONTAINER_CREATED)
                .setCreatedAt(nanos())
                .setImage(config.getImage())
                .setImageRef(image.getId())
                .putAllLabels(config.getLabelsMap())
                .putAllAnnotations(config.getAnnotationsMap())
                .setLogPath(sandbox.config.getLogDirectory() + "/" + config.getLogPath())));
    return id;
  }

  @Override
  public synchronized void startContainer(String containerId) {
    container(containerId).start(nanos());
  }

  @Override
  public synchronized void stopContainer(String containerId, long timeoutSeconds) {
    FakeContainer container = containers.get(containerId);
    if (container != null) {
      container.exit(KILLED_EXIT_CODE, nanos());
    }
  }

  @Override
  public synchronized void removeContainer(String containerId) {
    containers.remove(containerId);
  }

  /** Returns the containers in a different order each time, as containerd does. */
  @Override
  public synchronized List<Container> listContainers(ContainerFilter filter) {
    requireReachable();
    List<FakeContainer> all = new ArrayList<>(containers.values());
    Collections.rotate(all, ++containerLists);
    return all.stream()
        .filter(container -> container.matches(filter))
        .map(FakeContainer::toListItem)
        .toList();
  }

  @Override
  public synchronized ContainerStatusResponse containerStatus(String containerId, boolean verbose) {
    return ContainerStatusResponse.newBuilder().setStatus(container(containerId).status()).build();
  }

  @Override
  public synchronized void updateContainerResources(
      String containerId, LinuxContainerResources resources) {
    container(containerId).resize(resources);
  }

  @Override
  public synchronized void reopenContainerLog(String containerId) {
    requireRunning(containerId);
  }

  @Override
  public synchronized ExecSyncResponse execSync(
      String containerId, List<String> command, long timeoutSeconds) {
    requireRunning(containerId);
    return ExecSyncResponse.newBuilder()
        .setExitCode(exitCodeOfCommands)
        .setStdout(ByteString.copyFromUtf8(String.join(" ", command) + "\n"))
        .build();
  }

  @Override
  public synchronized String exec(ExecRequest request) {
    requireRunning(request.getContainerId());
    throw noStreaming();
  }

  @Override
  public synchronized String attach(AttachRequest request) {
    requireRunning(request.getContainerId());
    throw noStreaming();
  }

  @Override
  public synchronized String portForward(String sandboxId, List<Integer> ports) {
    var _ = sandbox(sandboxId);
    throw noStreaming();
  }

  @Override
  public List<ContainerStats> listContainerStats(ContainerStatsFilter filter) {
    return List.of();
  }

  @Override
  public List<PodSandboxStats> listPodSandboxStats(PodSandboxStatsFilter filter) {
    return List.of();
  }

  /** Returns the images in a different order each time, as containerd does. */
  @Override
  public synchronized List<Image> listImages() {
    List<Image> all = new ArrayList<>(images.values());
    Collections.rotate(all, ++imageLists);
    return all;
  }

  @Override
  public synchronized Optional<Image> imageStatus(ImageSpec image) {
    return Optional.ofNullable(images.get(image.getImage()))
        .or(() ->
            images.values().stream()
                .filter(candidate -> candidate.getId().equals(image.getImage()))
                .findFirst());
  }

  @Override
  public synchronized String pullImage(
      ImageSpec image, AuthConfig auth, PodSandboxConfig sandboxConfig) {
    throw new CriException(
        Reason.FAILED, "failed to pull \"" + image.getImage() + "\": there is no registry");
  }

  @Override
  public synchronized void removeImage(ImageSpec image) {
    images
        .values()
        .removeIf(candidate ->
            candidate.getId().equals(image.getImage())
                || candidate.getRepoTagsList().contains(image.getImage()));
  }

  @Override
  public List<FilesystemUsage> imageFilesystems() {
    return List.of();
  }

  private FakeSandbox sandbox(String id) {
    FakeSandbox sandbox = sandboxes.get(id);
    if (sandbox == null) {
      throw new CriException(Reason.NOT_FOUND, "sandbox \"" + id + "\" not found");
    }
    return sandbox;
  }

  private FakeContainer container(String id) {
    FakeContainer container = containers.get(id);
    if (container == null) {
      throw new CriException(Reason.NOT_FOUND, "container \"" + id + "\" not found");
    }
    return container;
  }

  private void requireRunning(String id) {
    if (!container(id).isRunning()) {
      throw new CriException(Reason.FAILED, "container \"" + id + "\" is not running");
    }
  }

  private static CriException noStreaming() {
    return new CriException(Reason.UNIMPLEMENTED, "the fake runtime has no streaming server");
  }

  private static String name(PodSandboxMetadata metadata) {
    return "%s_%s_%s_%d"
        .formatted(
            metadata.getName(), metadata.getNamespace(), metadata.getUid(), metadata.getAttempt());
  }

  private String newId() {
    lastId++;
    return "%064x".formatted(lastId);
  }

  private long nanos() {
    Instant now = clock.instant();
    return now.getEpochSecond() * 1_000_000_000L + now.getNano();
  }
}
