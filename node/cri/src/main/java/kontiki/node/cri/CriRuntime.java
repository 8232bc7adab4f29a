package kontiki.node.cri;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.node.cri.pb.AttachRequest;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerFilter;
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
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.cri.pb.PodSandboxStats;
import kontiki.node.cri.pb.PodSandboxStatsFilter;
import kontiki.node.cri.pb.PodSandboxStatus;
import kontiki.node.cri.pb.RuntimeConfigResponse;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.cri.pb.VersionResponse;

/**
 * The operations that the kubelet needs from a container runtime, modeled on the Container Runtime
 * Interface (CRI) v1. Every call blocks (use a virtual thread), is thread-safe and may throw {@link
 * CriException}. Stopping or removing something that does not exist succeeds.
 *
 * <p>Interrupting the caller cancels a call, except for {@link #runPodSandbox}, {@link
 * #createContainer} and {@link #startContainer}, which continue until they finish or time out. If
 * one of these is cancelled, containerd can leave behind a task that no CRI call removes.
 */
public interface CriRuntime {
  /**
   * The annotation of a container with the number of the signal that {@link #stopContainer} sends.
   * The CRI has a field for it, which containerd 1.x ignores.
   */
  String STOP_SIGNAL = "kontiki.dev/stop-signal";

  VersionResponse version();

  StatusResponse status(boolean verbose);

  /** Returns the runtime's cgroup driver. Older runtimes fail with {@code UNIMPLEMENTED}. */
  default RuntimeConfigResponse runtimeConfig() {
    throw new CriException(
        CriException.Reason.UNIMPLEMENTED,
        "the container runtime does not report its configuration");
  }

  /**
   * Creates the pod's namespaces and network, and starts its sandbox. If the call fails, a
   * not-ready sandbox may still reserve the name (namespace, name, UID, attempt), so retry with a
   * new attempt number.
   *
   * @return the sandbox ID
   */
  String runPodSandbox(PodSandboxConfig config, String runtimeHandler);

  /** Kills the sandbox's processes and releases its network. Idempotent. */
  void stopPodSandbox(String sandboxId);

  /** Removes the sandbox and its containers. Idempotent. */
  void removePodSandbox(String sandboxId);

  PodSandboxStatus podSandboxStatus(String sandboxId);

  List<PodSandbox> listPodSandboxes(PodSandboxFilter filter);

  /** Does not start the container. {@code sandboxConfig} must be the sandbox's original config. */
  String createContainer(String sandboxId, ContainerConfig config, PodSandboxConfig sandboxConfig);

  /**
   * Changes the OCI spec, in JSON, of a container that has not started.
   *
   * @throws CriException with {@code UNIMPLEMENTED} if the runtime does not support this, as it is
   *     not part of the CRI
   */
  default void updateSpec(String containerId, UnaryOperator<byte[]> change) {
    throw new CriException(
        CriException.Reason.UNIMPLEMENTED,
        "the container runtime cannot change a container's OCI spec");
  }

  void startContainer(String containerId);

  /** Signals the container to stop and kills it after the timeout. Blocks until it has stopped. */
  void stopContainer(String containerId, long timeoutSeconds);

  /** Removes a container, killing it if it is running. Idempotent. */
  void removeContainer(String containerId);

  List<Container> listContainers(ContainerFilter filter);

  default ContainerStatus containerStatus(String containerId) {
    return containerStatus(containerId, false).getStatus();
  }

  ContainerStatusResponse containerStatus(String containerId, boolean verbose);

  void updateContainerResources(String containerId, LinuxContainerResources resources);

  /**
   * Writes a running container's memory and files to an archive. A timeout of 0 means the client's
   * default.
   */
  default void checkpointContainer(String containerId, String location, long timeoutSeconds) {
    throw new CriException(
        CriException.Reason.UNIMPLEMENTED, "the container runtime does not support checkpoints");
  }

  /** Reopens the container's log file after it has been rotated. */
  void reopenContainerLog(String containerId);

  /**
   * Runs a command and waits for it to exit. A timeout of 0 means the client's default.
   *
   * @throws CriException with {@code DEADLINE_EXCEEDED} if the command times out
   */
  ExecSyncResponse execSync(String containerId, List<String> command, long timeoutSeconds);

  /** Prepares a streaming exec and returns the URL to connect to. */
  String exec(ExecRequest request);

  String attach(AttachRequest request);

  String portForward(String sandboxId, List<Integer> ports);

  List<ContainerStats> listContainerStats(ContainerStatsFilter filter);

  List<PodSandboxStats> listPodSandboxStats(PodSandboxStatsFilter filter);

  List<Image> listImages();

  /** Returns the image, or empty if it is not present on the node. */
  Optional<Image> imageStatus(ImageSpec image);

  /**
   * Pulls and unpacks an image, and returns the image reference to use for containers. Interrupting
   * the thread cancels the pull.
   */
  String pullImage(ImageSpec image, AuthConfig auth, PodSandboxConfig sandboxConfig);

  /** Removes an image and all its tags. Idempotent. */
  void removeImage(ImageSpec image);

  List<FilesystemUsage> imageFilesystems();

  /** Returns the file systems of the containers' writable layers, usually those of the images. */
  default List<FilesystemUsage> containerFilesystems() {
    return imageFilesystems();
  }

  /** Returns the runtime's own JSON description of an image, or an empty string if it has none. */
  default String verboseImageInfo(ImageSpec image) {
    return "";
  }

  /**
   * Pins an image's files until they are released, even if the image is removed. Idempotent for the
   * same key.
   *
   * @param key identifies this use of the files
   * @return the mounts that expose the files
   * @throws CriException with {@code UNIMPLEMENTED} if the runtime does not support this, as it is
   *     not part of the CRI
   */
  default List<ImageMount> holdFiles(String key, ImageSpec image) {
    throw new CriException(
        CriException.Reason.UNIMPLEMENTED,
        "the container runtime does not support mounting images");
  }

  /**
   * Returns an image's configuration as the registry had it, with Docker's own fields.
   *
   * @throws CriException with {@code UNIMPLEMENTED} if the runtime does not support this, as it is
   *     not part of the CRI
   */
  default byte[] imageConfig(String imageId) {
    throw new CriException(
        CriException.Reason.UNIMPLEMENTED,
        "the container runtime does not provide the configuration of images");
  }

  /** Releases files pinned by {@link #holdFiles}, once they are unmounted. Idempotent. */
  default void releaseFiles(String key) {}
}
