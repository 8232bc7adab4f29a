package kontiki.node.kubelet.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The parsed settings of a kubelet.
 *
 * @param fields the values that all other components were parsed from
 * @param staticPods a static pod manifest, or a directory of them
 * @param pressure the eviction settings
 * @param credentialProviders the location of the image credential provider plugins
 * @param resolvConf the file whose DNS settings pods inherit, if set; the empty string for none
 * @param seccompDefault whether containers without a seccomp profile get RuntimeDefault
 * @param deletedVolumeMaxAge how long the data of a deleted PVC is kept; zero keeps none
 */
public record KubeletSettings(
    ConfigFields fields,
    Optional<Path> staticPods,
    EvictionSettings pressure,
    ReservedResources reserved,
    ShutdownSettings shutdown,
    Optional<PluginPaths> credentialProviders,
    PidLogImageLimits limits,
    Optional<String> resolvConf,
    CloudSettings cloud,
    CgroupSettings cgroups,
    RegistrationSettings registration,
    NodeStatusSettings status,
    ImagePullSettings pulls,
    ImageVerificationPolicy imageVerification,
    ServerSettings server,
    SysctlAllowlist sysctls,
    boolean seccompDefault,
    int idsPerPod,
    Optional<TracingSettings> tracing,
    TopologySettings topology,
    Duration maxRestartDelay,
    Duration deletedVolumeMaxAge) {
  public static final KubeletSettings DEFAULT = parse(ConfigFields.DEFAULTS);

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
        path(fields, "staticPodPath").map(Path::toAbsolutePath),
        EvictionSettings.of(copy),
        ReservedResources.of(copy).withCpus(topology.reservedCpus()),
        ShutdownSettings.of(copy),
        credentialProviders(fields),
        PidLogImageLimits.of(fields),
        Optional.ofNullable(fields.values().get("resolvConf")).map(Object::toString),
        CloudSettings.of(fields.text("--cloud-provider"), fields.text("providerID")),
        CgroupSettings.of(fields),
        RegistrationSettings.of(fields),
        NodeStatusSettings.of(fields),
        ImagePullSettings.of(fields),
        ImageVerificationPolicy.of(fields),
        ServerSettings.of(fields),
        new SysctlAllowlist(fields.texts("allowedUnsafeSysctls")),
        fields.bool("seccompDefault"),
        idsPerPod(fields),
        TracingSettings.of(fields),
        topology,
        fields.duration("crashLoopBackOff.maxContainerRestartPeriod", "1s", "5m"),
        fields.duration("deletedVolumeMaxAge"));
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
