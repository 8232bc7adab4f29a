package kontiki.node.kubelet.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The parsed settings of a kubelet.
 *
 * @param fields the values that all other components were parsed from
 */
public record KubeletSettings(
    ConfigFields fields,
    NodeSettings node,
    ResourceSettings resources,
    CgroupSettings cgroups,
    PidLogImageLimits limits,
    ImageSettings images,
    PodSettings pods,
    ServerSettings server,
    Optional<TracingSettings> tracing) {
  public static final KubeletSettings DEFAULT = parse(ConfigFields.DEFAULTS);

  /** How the Node is registered, kept up to date and shut down. */
  public record NodeSettings(
      CloudSettings cloud,
      RegistrationSettings registration,
      NodeStatusSettings status,
      ShutdownSettings shutdown) {}

  /** How much of the host's resources pods get, and which. */
  public record ResourceSettings(
      EvictionSettings pressure, ReservedResources reserved, TopologySettings topology) {}

  /** How images are pulled, and which pods may use them. */
  public record ImageSettings(
      ImagePullSettings pulls,
      ImageVerificationPolicy verification,
      Optional<PluginPaths> credentialProviders) {}

  /**
   * Where pods come from, and what they get.
   *
   * @param staticPods a static pod manifest, or a directory of them
   * @param resolvConf the file whose DNS settings pods inherit, if set; the empty string for none
   * @param seccompDefault whether containers without a seccomp profile get RuntimeDefault
   * @param deletedVolumeMaxAge how long the data of a deleted PVC is kept; zero keeps none
   */
  public record PodSettings(
      Optional<Path> staticPods,
      Optional<String> resolvConf,
      SysctlAllowlist sysctls,
      boolean seccompDefault,
      int idsPerPod,
      Duration maxRestartDelay,
      Duration deletedVolumeMaxAge) {}

  /** The locations of the CredentialProviderConfig file and the plugin binaries. */
  public record PluginPaths(Path file, Path directory) {}

  /** Parses a KubeletConfiguration. An IllegalArgumentException names an invalid field. */
  public static KubeletSettings of(JsonObject document) {
    return parse(ConfigFields.withDefaults(ConfigFileFields.unvalidated(document).implemented()));
  }

  static KubeletSettings parse(ConfigFields fields) {
    // These parsers remove what they read.
    JsonObject copy = fields.values().deepCopy();
    TopologySettings topology = TopologySettings.of(fields);
    return new KubeletSettings(
        fields,
        new NodeSettings(
            CloudSettings.of(fields.text("--cloud-provider"), fields.text("providerID")),
            RegistrationSettings.of(fields),
            NodeStatusSettings.of(fields),
            ShutdownSettings.of(copy)),
        new ResourceSettings(
            EvictionSettings.of(copy),
            ReservedResources.of(copy).withCpus(topology.reservedCpus()),
            topology),
        CgroupSettings.of(fields),
        PidLogImageLimits.of(fields),
        new ImageSettings(
            ImagePullSettings.of(fields),
            ImageVerificationPolicy.of(fields),
            credentialProviders(fields)),
        new PodSettings(
            path(fields, "staticPodPath").map(Path::toAbsolutePath),
            Optional.ofNullable(fields.values().get("resolvConf")).map(Object::toString),
            new SysctlAllowlist(fields.texts("allowedUnsafeSysctls")),
            fields.bool("seccompDefault"),
            idsPerPod(fields),
            fields.duration("crashLoopBackOff.maxContainerRestartPeriod", "1s", "5m"),
            fields.duration("deletedVolumeMaxAge")),
        ServerSettings.of(fields),
        TracingSettings.of(fields));
  }

  /** Returns a copy with another value for a field, or for a flag that has no field. */
  public KubeletSettings with(String name, Object value) {
    return value.equals(fields.values().get(name)) ? this : parse(fields.with(name, value));
  }

  /** Returns the response of {@code /configz}, which contains no secrets. */
  public JsonObject configz() {
    // Not settings here, but security scanners read them.
    JsonObject document =
        fields
            .with("authentication.anonymous.enabled", false)
            .with("authorization.mode", "Webhook")
            .with("readOnlyPort", 0L)
            .nested()
            .put("apiVersion", "kubelet.config.k8s.io/v1beta1")
            .put("kind", "KubeletConfiguration");
    return JsonObject.of("kubeletconfig", document);
  }

  private static Optional<PluginPaths> credentialProviders(ConfigFields fields) {
    Optional<Path> file = path(fields, "--image-credential-provider-config");
    Optional<Path> directory = path(fields, "--image-credential-provider-bin-dir");
    if (file.isPresent() != directory.isPresent()) {
      throw new IllegalArgumentException(
          "--image-credential-provider-config and --image-credential-provider-bin-dir must be set"
              + " together");
    }
    return file.map(one -> new PluginPaths(one, directory.orElseThrow()));
  }

  private static Optional<Path> path(ConfigFields fields, String name) {
    return fields.values().get(name) instanceof String text && !text.isEmpty()
        ? Optional.of(Path.of(text))
        : Optional.empty();
  }

  private static int idsPerPod(ConfigFields fields) {
    String name = "userNamespaces.idsPerPod";
    int count = fields.atLeast(name, 1);
    if (count % 65536 != 0) {
      throw fields.invalid(name, "a multiple of 65536");
    }
    return count;
  }
}
