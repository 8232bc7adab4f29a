package kontiki.node.kubelet.settings;

import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.credential.CredentialProviderPlugins;
import kontiki.node.kubelet.pressure.EvictionSettings;
import kontiki.node.kubelet.shutdown.ShutdownSettings;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The parsed fields of a {@code KubeletConfiguration}.
 *
 * @param staticPods a static pod manifest, or a directory of them
 * @param pressure the eviction settings
 * @param reserved the resources reserved for system daemons
 * @param shutdown the graceful node shutdown settings
 * @param credentialProviders the location of the image credential provider plugins
 * @param limits the limits for PIDs, logs and images
 * @param resolvConf the file whose DNS settings pods inherit, if set; the empty string for none
 * @param cloud the cloud provider settings
 * @param cgroups how pods are limited
 */
public record KubeletSettings(
    Optional<Path> staticPods,
    EvictionSettings pressure,
    ReservedResources reserved,
    ShutdownSettings shutdown,
    Optional<CredentialProviderPlugins.PluginPaths> credentialProviders,
    PidLogImageLimits limits,
    Optional<String> resolvConf,
    CloudSettings cloud,
    CgroupSettings cgroups) {
  public static final KubeletSettings DEFAULT = of(new JsonObject());

  /** Parses and removes the supported fields. An IllegalArgumentException names an invalid one. */
  public static KubeletSettings of(JsonObject fields) {
    return new KubeletSettings(
        path(fields, "staticPodPath"),
        EvictionSettings.of(fields),
        ReservedResources.of(fields),
        ShutdownSettings.of(fields),
        Optional.empty(),
        PidLogImageLimits.of(fields),
        Optional.ofNullable(fields.remove("resolvConf")).map(Object::toString),
        CloudSettings.NONE,
        CgroupSettings.of(fields));
  }

  /** Returns a copy with image credential providers, which can be set only by flags. */
  public KubeletSettings withCredentialProviders(CredentialProviderPlugins.PluginPaths providers) {
    return new KubeletSettings(
        staticPods,
        pressure,
        reserved,
        shutdown,
        Optional.of(providers),
        limits,
        resolvConf,
        cloud,
        cgroups);
  }

  /** Returns a copy with cloud settings. {@link #of} omits them, as nodes cannot share an ID. */
  public KubeletSettings withCloud(CloudSettings other) {
    return new KubeletSettings(
        staticPods,
        pressure,
        reserved,
        shutdown,
        credentialProviders,
        limits,
        resolvConf,
        other,
        cgroups);
  }

  public KubeletSettings withCgroups(CgroupSettings other) {
    return new KubeletSettings(
        staticPods,
        pressure,
        reserved,
        shutdown,
        credentialProviders,
        limits,
        resolvConf,
        cloud,
        other);
  }

  private static Optional<Path> path(JsonObject fields, String name) {
    return fields.remove(name) instanceof String text && !text.isEmpty()
        ? Optional.of(Path.of(text).toAbsolutePath())
        : Optional.empty();
  }
}
