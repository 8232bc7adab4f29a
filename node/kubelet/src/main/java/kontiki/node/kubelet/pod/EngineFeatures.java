package kontiki.node.kubelet.pod;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.RuntimeHandler;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.kubelet.plan.PodAdmission;
import kontiki.node.kubelet.runtime.SeLinuxRelabeling;
import kontiki.orchestrator.client.Json;

/**
 * What the machine and its engine can do beyond what all can. Asked anew each time, because an
 * engine can be exchanged under a running kubelet. Thread-safe.
 *
 * @param root of the host's file system
 */
record EngineFeatures(CriRuntime runtime, Path root) {
  EngineFeatures(CriRuntime runtime) {
    this(runtime, Path.of("/"));
  }

  PodAdmission.Abilities abilities() {
    return abilities(runtime.status(true));
  }

  /**
   * A security module counts if the kernel has it and the runtime uses it. Only containerd reports
   * its configuration; other runtimes are assumed to use what the kernel has.
   */
  PodAdmission.Abilities abilities(StatusResponse status) {
    String json = status.getInfoOrDefault("config", "{}");
    Map<?, ?> config = Json.read(json.getBytes(StandardCharsets.UTF_8), Map.class);
    // containerd also turns AppArmor off if it cannot load profiles.
    boolean usesAppArmor =
        !(config.get("disableApparmor") instanceof Boolean disabled)
            || !disabled && Files.exists(root.resolve("sbin/apparmor_parser"));
    return new PodAdmission.Abilities(
        usesAppArmor && kernelHasAppArmor(),
        !Boolean.FALSE.equals(config.get("enableSelinux")) && SeLinuxRelabeling.isEnabled(root),
        status.getFeatures().getSupplementalGroupsPolicy());
  }

  /** Whether mounts below a read-only one can be made read-only too, for pods run in this way. */
  boolean recursiveReadOnly(String handler) {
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
