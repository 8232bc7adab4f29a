package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.base.time.MonotonicClock;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.HostsFile;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.node.kubelet.volume.VolumeManager;
import org.jspecify.annotations.Nullable;

/** Prepares the volumes and the hosts file of one pod. Used only by the pod worker thread. */
final class PodFileManager {
  private static final Path NODE_HOSTS = Path.of("/etc/hosts");

  /** What all pods share. Each is thread-safe. */
  record Services(
      KubeletConfig config,
      PodPaths paths,
      VolumeManager volumes,
      PodEventSink events,
      KubeletApiObjectLookup objects,
      Map<String, Quantity> nodeAllocatable,
      InstantSource clock) {}

  private final Services services;
  private Map<String, Path> volumes = Map.of();
  private Instant preparedAt = Instant.MIN;
  private List<Object> preparedInputs = List.of();
  private Instant invalidatedAt = Instant.MIN;
  private boolean preparedForSandbox;

  PodFileManager(Services services) {
    this.services = services;
  }

  /** Returns the host path of each volume, as last prepared. */
  Map<String, Path> volumes() {
    return volumes;
  }

  /**
   * Refreshes the volumes periodically, and at once after a change to the pod's spec or metadata.
   */
  void refreshIfDue(Pod pod, @Nullable SandboxInstance sandbox) {
    Instant now = MonotonicClock.of(services.clock()).instant();
    boolean changed = !preparedInputs.equals(inputs(pod));
    // A pod that changes all the time must not multiply the requests to the API server.
    if (changed
        && !preparedInputs.isEmpty()
        && invalidatedAt.plus(KubeletApiObjectCache.CACHE_TTL).isBefore(now)) {
      invalidatedAt = now;
      services.objects().invalidate(pod.getMetadata().getNamespace());
    }
    if (changed || preparedAt.plus(KubeletConfig.RESYNC_PERIOD).isBefore(now)) {
      prepare(pod, sandbox);
    }
  }

  private static List<Object> inputs(Pod pod) {
    return List.of(
        pod.getMetadata().getLabels(), pod.getMetadata().getAnnotations(), pod.getSpec());
  }

  /** Sets up the volumes and refreshes their contents. */
  void prepare(Pod pod, @Nullable SandboxInstance sandbox) {
    VolumeManager.PreparedVolumes prepared =
        services.volumes().prepare(withUsedVolumes(pod), fields(pod, sandbox));
    volumes = prepared.hostPathsByName();
    for (VolumeException outdated : prepared.refreshFailures()) {
      services
          .events()
          .warning(
              pod,
              null,
              "FailedMount",
              outdated.getMessage() + "; the volume keeps its last content");
    }
    preparedAt = MonotonicClock.of(services.clock()).instant();
    preparedInputs = inputs(pod);
    preparedForSandbox = sandbox == null;
  }

  /** A volume that no container uses is not set up, so its source need not exist. */
  private static Pod withUsedVolumes(Pod pod) {
    Set<String> used = PodSpecContainers.usedVolumes(pod.getSpec());
    List<Volume> volumes =
        pod.getSpec().getVolumes().stream().filter(one -> used.contains(one.getName())).toList();
    return volumes.size() == pod.getSpec().getVolumes().size()
        ? pod
        : pod.edit().editSpec().withVolumes(volumes).endSpec().build();
  }

  /** Prepares the files for a container start, except volumes just prepared for the sandbox. */
  void prepareStart(Pod pod, SandboxInstance sandbox) {
    if (!preparedForSandbox) {
      prepare(pod, sandbox);
    }
    preparedForSandbox = false;
    writeHosts(pod, sandbox);
  }

  private void writeHosts(Pod pod, SandboxInstance sandbox) {
    Path file = services.paths().hosts(pod.getMetadata().getUid());
    try {
      String node = Files.isReadable(NODE_HOSTS) ? Files.readString(NODE_HOSTS) : "";
      byte[] text =
          HostsFile.of(
                  pod,
                  sandbox.ips(),
                  node,
                  services.config().clusterDomain(),
                  services.config().hostGatewayIp())
              .getBytes(StandardCharsets.UTF_8);
      if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
        Files.createDirectories(file.getParent());
        Files.createFile(file);
      }
      // Write in place: the file is bind-mounted into containers, which would not see a
      // replacement.
      try (PathHandle hosts = PathHandle.of(file)) {
        hosts.setPermissions(0644);
        if (!hosts.hasContent(text)) {
          hosts.overwrite(text);
        }
      }
    } catch (IOException | ContainerConfigException unusable) {
      throw new VolumeException("etc-hosts", String.valueOf(unusable.getMessage()));
    }
  }

  /** Returns the downward API values for the pod. */
  DownwardApiResolver fields(Pod pod, @Nullable SandboxInstance sandbox) {
    return new DownwardApiResolver(
        podIps(pod, sandbox), services.config().nodeIps(), services.nodeAllocatable());
  }

  /** Returns the pod's IP address, or an empty string if it has none yet. */
  String podIp(Pod pod, @Nullable SandboxInstance sandbox) {
    return podIps(pod, sandbox).stream().findFirst().orElse("");
  }

  private List<String> podIps(Pod pod, @Nullable SandboxInstance sandbox) {
    if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      return services.config().nodeIps();
    }
    return sandbox == null ? List.of() : sandbox.ips();
  }
}
