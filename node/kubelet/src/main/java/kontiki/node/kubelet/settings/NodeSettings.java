package kontiki.node.kubelet.settings;

import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.credential.CredentialPrograms;
import kontiki.node.kubelet.pressure.PressureSettings;
import kontiki.node.kubelet.shutdown.ShutdownSettings;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The parsed fields of a {@code KubeletConfiguration}.
 *
 * @param staticPods a static pod manifest, or a directory of them
 * @param pressure the eviction settings
 * @param reserved the resources reserved for system daemons
 * @param shutdown the graceful node shutdown settings
 * @param credentialPrograms the location of the image credential provider plugins
 * @param limits the limits for PIDs, logs and images
 * @param resolvConf the file whose DNS settings pods inherit, if set; the empty string for none
 */
public record NodeSettings(
    Optional<Path> staticPods,
    PressureSettings pressure,
    Reserved reserved,
    ShutdownSettings shutdown,
    Optional<CredentialPrograms.Place> credentialPrograms,
    NodeLimits limits,
    Optional<String> resolvConf) {
  public static final NodeSettings DEFAULT = of(new JsonObject());

  /** Uses the host's DNS settings. */
  public NodeSettings(
      Optional<Path> staticPods,
      PressureSettings pressure,
      Reserved reserved,
      ShutdownSettings shutdown,
      Optional<CredentialPrograms.Place> credentialPrograms,
      NodeLimits limits) {
    this(staticPods, pressure, reserved, shutdown, credentialPrograms, limits, Optional.empty());
  }

  /** Uses the default limits. */
  public NodeSettings(
      Optional<Path> staticPods,
      PressureSettings pressure,
      Reserved reserved,
      ShutdownSettings shutdown,
      Optional<CredentialPrograms.Place> credentialPrograms) {
    this(staticPods, pressure, reserved, shutdown, credentialPrograms, NodeLimits.DEFAULT);
  }

  /**
   * Parses the supported fields and removes them from the object.
   *
   * @throws IllegalArgumentException naming the invalid field
   */
  public static NodeSettings of(JsonObject fields) {
    return new NodeSettings(
        path(fields, "staticPodPath"),
        PressureSettings.of(fields),
        Reserved.of(fields),
        ShutdownSettings.of(fields),
        Optional.empty(),
        NodeLimits.of(fields),
        Optional.ofNullable(fields.remove("resolvConf")).map(Object::toString));
  }

  /** Returns a copy with image credential providers, which can be set only by flags. */
  public NodeSettings with(CredentialPrograms.Place programs) {
    return new NodeSettings(
        staticPods, pressure, reserved, shutdown, Optional.of(programs), limits, resolvConf);
  }

  private static Optional<Path> path(JsonObject fields, String name) {
    return fields.remove(name) instanceof String text && !text.isEmpty()
        ? Optional.of(Path.of(text).toAbsolutePath())
        : Optional.empty();
  }
}
