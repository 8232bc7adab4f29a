package kontiki.node.kubelet.pod;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.RuntimeHandler;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.runtime.SeLinuxRelabelPolicy;
import kontiki.orchestrator.client.Json;

/**
 * Detects the optional features of the host and its container runtime. Nothing is cached, because
 * the runtime can be replaced while the kubelet is running. Thread-safe.
 *
 * @param root the root of the host's file system
 */
record RuntimeFeatureDetector(CriRuntime runtime, Path root) {
  RuntimeFeatureDetector(CriRuntime runtime) {
    this(runtime, Path.of("/"));
  }

  PodAdmissionChecks.NodeFeatures detect() {
    return detect(runtime.status(true));
  }

  /**
   * A security module is available if the kernel has it and the runtime uses it. Only containerd
   * reports its configuration; other runtimes are assumed to use what the kernel has.
   */
  PodAdmissionChecks.NodeFeatures detect(StatusResponse status) {
    String json = status.getInfoOrDefault("config", "{}");
    Map<?, ?> config = Json.read(json.getBytes(StandardCharsets.UTF_8), Map.class);
    // containerd also turns AppArmor off if it cannot load profiles.
    boolean usesAppArmor =
        !(config.get("disableApparmor") instanceof Boolean disabled)
            || !disabled && Files.exists(root.resolve("sbin/apparmor_parser"));
    return new PodAdmissionChecks.NodeFeatures(
        usesAppArmor && kernelHasAppArmor(),
        !Boolean.FALSE.equals(config.get("enableSelinux")) && SeLinuxRelabelPolicy.isEnabled(root),
        status.getFeatures().getSupplementalGroupsPolicy());
  }

  /** Returns whether the runtime handler supports recursive read-only mounts. */
  boolean supportsRecursiveReadOnly(String handler) {
    return runtime.status(false).getRuntimeHandlersList().stream()
        .filter(one -> one.getName().equals(handler))
        .map(RuntimeHandler::getFeatures)
        .anyMatch(features -> features.getRecursiveReadOnlyMounts());
  }

  private boolean kernelHasAppArmor() {
    Path file = root.resolve("sys/module/apparmor/parameters/enabled");
    try {
      return Files.exists(file) && Files.readString(file).startsWith("Y");
    } catch (IOException unreadable) {
      throw new IllegalStateException("cannot read " + file + ": " + unreadable, unreadable);
    }
  }
}
