package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.files.OpenPath;
import kontiki.node.kubelet.plan.SandboxRun;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.Fields;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.node.kubelet.volume.Volumes;
import org.jspecify.annotations.Nullable;

/** Prepares the volumes and the hosts file of one pod. Used only by the pod worker thread. */
final class PodFiles {
  private final PodTools tools;
  private Map<String, Path> volumes = Map.of();
  private Instant preparedAt = Instant.MIN;
  private boolean preparedForSandbox;

  PodFiles(PodTools tools) {
    this.tools = tools;
  }

  /** Returns the host path of each volume, as last prepared. */
  Map<String, Path> volumes() {
    return volumes;
  }

  boolean preparedBefore(Instant time) {
    return preparedAt.isBefore(time);
  }

  /** Sets up the volumes and refreshes their contents. */
  void prepare(Pod pod, @Nullable SandboxRun sandbox) {
    Volumes.Prepared prepared = tools.volumes().prepare(pod, fields(pod, sandbox));
    volumes = prepared.places();
    for (VolumeException outdated : prepared.outdated()) {
      tools
          .events()
          .warning(
              pod,
              null,
              "FailedMount",
              outdated.getMessage() + "; the volume keeps its last content");
    }
    preparedAt = tools.clock().instant();
    preparedForSandbox = sandbox == null;
  }

  /**
   * Prepares the files for a container start. Skips the volumes if they were just prepared for the
   * sandbox.
   */
  void prepareStart(Pod pod, SandboxRun sandbox) {
    if (!preparedForSandbox) {
      prepare(pod, sandbox);
    }
    preparedForSandbox = false;
    writeHosts(pod, sandbox);
  }

  private void writeHosts(Pod pod, SandboxRun sandbox) {
    Path file = tools.paths().hosts(pod.getMetadata().getUid());
    try {
      byte[] text = tools.hosts(pod, sandbox.ips()).getBytes(StandardCharsets.UTF_8);
      if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
        Files.createDirectories(file.getParent());
        Files.createFile(file);
      }
      // Write in place: the file is bind-mounted into containers, which would not see a
      // replacement.
      try (OpenPath hosts = OpenPath.of(file)) {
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
  Fields fields(Pod pod, @Nullable SandboxRun sandbox) {
    List<String> ips = List.of();
    if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      ips = tools.config().nodeIps();
    } else if (sandbox != null) {
      ips = sandbox.ips();
    }
    return new Fields(ips, tools.config().nodeIps(), tools.nodeAllocatable());
  }

  /** Returns the pod's IP address, or an empty string if it has none yet. */
  String podIp(Pod pod, @Nullable SandboxRun sandbox) {
    if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      return tools.config().nodeIp();
    }
    return sandbox == null || sandbox.ips().isEmpty() ? "" : sandbox.ips().getFirst();
  }
}
