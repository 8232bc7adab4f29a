package kontiki.node.kubelet.runtime;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.CgroupDriver;
import kontiki.node.cri.pb.RuntimeConfigResponse;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.kubelet.settings.CgroupSettings.Driver;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/** Asks the container runtime for its cgroup driver (KEP-4033). */
public final class CgroupDriverDetector {
  private CgroupDriverDetector() {}

  /** Returns the driver, or empty if the runtime does not report it. */
  public static Optional<Driver> detect(CriRuntime runtime) {
    try {
      RuntimeConfigResponse config = runtime.runtimeConfig();
      if (config.hasLinux()) {
        return Optional.of(
            config.getLinux().getCgroupDriver() == CgroupDriver.SYSTEMD
                ? Driver.SYSTEMD
                : Driver.CGROUPFS);
      }
    } catch (CriException failure) {
      if (failure.reason() != CriException.Reason.UNIMPLEMENTED) {
        throw failure;
      }
    }
    return fromContainerdStatus(runtime.status(true));
  }

  /** containerd 1.x lacks the call, but its status has the options of its default runtime. */
  static Optional<Driver> fromContainerdStatus(StatusResponse status) {
    JsonObject containerd =
        Json.parseObject(status.getInfoOrDefault("config", "{}").getBytes(StandardCharsets.UTF_8))
            .object("containerd");
    if (containerd == null) {
      return Optional.empty();
    }
    Object systemd =
        containerd.at(
            "runtimes", containerd.string("defaultRuntimeName", ""), "options", "SystemdCgroup");
    return Optional.of(Boolean.TRUE.equals(systemd) ? Driver.SYSTEMD : Driver.CGROUPFS);
  }
}
