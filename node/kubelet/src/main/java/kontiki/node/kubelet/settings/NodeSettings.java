package kontiki.node.kubelet.settings;

import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.credential.CredentialPrograms;
import kontiki.node.kubelet.pressure.PressureSettings;
import kontiki.node.kubelet.shutdown.ShutdownSettings;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * What the fields of a {@code KubeletConfiguration} say.
 *
 * @param staticPods a directory of manifests, or one
 * @param pressure when pods have to go
 * @param reserved what is not for pods
 * @param shutdown how pods end when the machine does
 * @param credentialPrograms where programs are that get credentials of registries
 * @param limits of processes, logs and images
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

  /** With the host's DNS settings. */
  public NodeSettings(
      Optional<Path> staticPods,
      PressureSettings pressure,
      Reserved reserved,
      ShutdownSettings shutdown,
      Optional<CredentialPrograms.Place> credentialPrograms,
      NodeLimits limits) {
    this(staticPods, pressure, reserved, shutdown, credentialPrograms, limits, Optional.empty());
  }

  /** With the usual limits. */
  public NodeSettings(
      Optional<Path> staticPods,
      PressureSettings pressure,
      Reserved reserved,
      ShutdownSettings shutdown,
      Optional<CredentialPrograms.Place> credentialPrograms) {
    this(staticPods, pressure, reserved, shutdown, credentialPrograms, NodeLimits.DEFAULT);
  }

  /**
   * Takes the fields that it knows out of the tree.
   *
   * @throws IllegalArgumentException naming the field that is wrong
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

  /** The same with programs that get credentials of registries, of which only flags tell. */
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
