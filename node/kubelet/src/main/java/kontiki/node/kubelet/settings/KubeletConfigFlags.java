package kontiki.node.kubelet.settings;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.kubelet.credential.CredentialProviderPlugins;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The flags that locate the kubelet's configuration files or override their fields. */
public final class KubeletConfigFlags {
  private static final Logger LOG = LoggerFactory.getLogger(KubeletConfigFlags.class);

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "A KubeletConfiguration file in YAML. Flags override it.")
  private @Nullable Path file;

  @Option(
      names = "--config-dir",
      paramLabel = "DIR",
      description = "Directory of *.conf drop-in files that override --config, in name order.")
  private @Nullable Path directory;

  @Option(
      names = "--pod-manifest-path",
      paramLabel = "PATH",
      description = "Run static pods from the manifests in this directory (staticPodPath).")
  private @Nullable String staticPodPath;

  @Option(
      names = "--resolv-conf",
      paramLabel = "FILE",
      description = {
        "The DNS settings that pods inherit; \"\" for none (resolvConf; default: /etc/resolv.conf,",
        "or /run/systemd/resolve/resolv.conf if that lists only systemd-resolved's stub)."
      })
  private @Nullable String resolvConf;

  @Option(
      names = "--eviction-hard",
      paramLabel = "SIGNAL<AMOUNT,...",
      description = {
        "Evict pods immediately below these thresholds (evictionHard; default:"
            + " memory.available<100Mi,",
        "nodefs.available<10%%,nodefs.inodesFree<5%%,imagefs.available<15%%,imagefs.inodesFree<5%%)."
      })
  private @Nullable String evictionHard;

  @Option(
      names = "--eviction-soft",
      paramLabel = "SIGNAL<AMOUNT,...",
      description = "Evict pods below these thresholds after a grace period (evictionSoft).")
  private @Nullable String evictionSoft;

  @Option(
      names = "--eviction-soft-grace-period",
      paramLabel = "SIGNAL=TIME,...",
      description = "Grace period for each signal of --eviction-soft (evictionSoftGracePeriod).")
  private @Nullable String evictionSoftGracePeriod;

  @Option(
      names = "--eviction-max-pod-grace-period",
      paramLabel = "SECONDS",
      description =
          "Maximum pod grace period in a soft eviction (evictionMaxPodGracePeriod; default: 0).")
  private @Nullable Long evictionMaxPodGracePeriod;

  @Option(
      names = "--eviction-minimum-reclaim",
      paramLabel = "SIGNAL=AMOUNT,...",
      description = "Amount to reclaim beyond each threshold (evictionMinimumReclaim).")
  private @Nullable String evictionMinimumReclaim;

  @Option(
      names = "--eviction-pressure-transition-period",
      paramLabel = "TIME",
      description = {
        "How long to wait before clearing a node pressure condition",
        "(evictionPressureTransitionPeriod; default: 5m)."
      })
  private @Nullable String evictionPressureTransitionPeriod;

  @Option(
      names = "--system-reserved",
      paramLabel = "RESOURCE=AMOUNT,...",
      description =
          "The cpu, memory and ephemeral-storage reserved for the system (systemReserved).")
  private @Nullable String systemReserved;

  @Option(
      names = "--kube-reserved",
      paramLabel = "RESOURCE=AMOUNT,...",
      description = "Resources reserved for the kubelet and container runtime (kubeReserved).")
  private @Nullable String kubeReserved;

  @Option(
      names = "--pod-max-pids",
      paramLabel = "COUNT",
      description = "Maximum processes and threads per pod (podPidsLimit; default: -1, unlimited).")
  private @Nullable String podPidsLimit;

  @Option(
      names = "--container-log-max-size",
      paramLabel = "SIZE",
      description = "Rotate container logs above this size (containerLogMaxSize; default: 10Mi).")
  private @Nullable String containerLogMaxSize;

  @Option(
      names = "--container-log-max-files",
      paramLabel = "COUNT",
      description = "Maximum log files per container (containerLogMaxFiles; default: 5).")
  private @Nullable String containerLogMaxFiles;

  @Option(
      names = "--container-log-archive-max-size",
      paramLabel = "SIZE",
      description =
          "Disk space for older logs and logs of deleted pods; 0 keeps none"
              + " (containerLogArchiveMaxSize; default: 1Gi).")
  private @Nullable String containerLogArchiveMaxSize;

  @Option(
      names = "--container-log-archive-max-age",
      paramLabel = "DURATION",
      description = "How long archived logs are kept (containerLogArchiveMaxAge; default: 168h).")
  private @Nullable String containerLogArchiveMaxAge;

  @Option(
      names = "--image-gc-high-threshold",
      paramLabel = "PERCENT",
      description =
          "Disk usage at which image GC starts (imageGCHighThresholdPercent; default: 85).")
  private @Nullable String imageGcHighThresholdPercent;

  @Option(
      names = "--image-gc-low-threshold",
      paramLabel = "PERCENT",
      description = "Disk usage at which image GC stops (imageGCLowThresholdPercent; default: 80).")
  private @Nullable String imageGcLowThresholdPercent;

  @Option(
      names = "--minimum-image-ttl-duration",
      paramLabel = "TIME",
      description = "Minimum time to keep an unused image (imageMinimumGCAge; default: 2m).")
  private @Nullable String imageMinimumGcAge;

  @Option(
      names = "--shutdown-grace-period",
      paramLabel = "TIME",
      description = {
        "Time allowed for terminating pods when the node shuts down (shutdownGracePeriod).",
        "Pods keep running if only the kubelet stops."
      })
  private @Nullable String shutdownGracePeriod;

  @Option(
      names = "--shutdown-grace-period-critical-pods",
      paramLabel = "TIME",
      description =
          "Part of that time reserved for critical pods (shutdownGracePeriodCriticalPods).")
  private @Nullable String shutdownGracePeriodCriticalPods;

  @Option(
      names = "--image-credential-provider-config",
      paramLabel = "FILE",
      description = "A CredentialProviderConfig file for plugins that fetch registry credentials.")
  private @Nullable Path credentialProviderConfig;

  @Option(
      names = "--image-credential-provider-bin-dir",
      paramLabel = "DIR",
      description = "Directory of the credential provider plugin binaries.")
  private @Nullable Path credentialProviderDirectory;

  @Option(
      names = "--cloud-provider",
      paramLabel = "NAME",
      description = "Set to 'external' to let a cloud controller manager initialize the node.")
  private String cloudProvider = "";

  @Option(
      names = "--provider-id",
      paramLabel = "ID",
      description = "The machine's ID in the cloud, for the Node's spec.providerID (providerID).")
  private @Nullable String providerId;

  /** Returns the files' merged fields, or throws an IOException that describes the problem. */
  public JsonObject loadFiles() throws IOException {
    return KubeletConfigLoader.load(Optional.ofNullable(file), Optional.ofNullable(directory));
  }

  /**
   * Merges the flags into the files' fields and parses the result. Unsupported fields are logged.
   *
   * @throws IOException describing the problem
   */
  public KubeletSettings read(JsonObject fields) throws IOException {
    try {
      JsonObject flags = flags();
      // A flag replaces the whole field, not individual entries.
      flags.forEach(fields::put);
      CloudSettings cloud =
          CloudSettings.of(cloudProvider, Objects.toString(fields.remove("providerID"), ""));
      KubeletSettings settings = KubeletSettings.of(fields).withCloud(cloud);
      List<String> unused = fields.keys();
      if (!unused.isEmpty()) {
        LOG.warn("event=configuration-without-effect fields={}", unused);
      }
      return withCredentialProviders(settings);
    } catch (IllegalArgumentException invalid) {
      throw new IOException("invalid kubelet configuration: " + invalid.getMessage(), invalid);
    }
  }

  private KubeletSettings withCredentialProviders(KubeletSettings settings) {
    if (credentialProviderConfig == null && credentialProviderDirectory == null) {
      return settings;
    }
    if (credentialProviderConfig == null || credentialProviderDirectory == null) {
      throw new IllegalArgumentException(
          "--image-credential-provider-config and --image-credential-provider-bin-dir must be set"
              + " together");
    }
    return settings.withCredentialProviders(
        new CredentialProviderPlugins.PluginPaths(
            credentialProviderConfig, credentialProviderDirectory));
  }

  private JsonObject flags() {
    JsonObject fields = new JsonObject();
    fields.putUnlessNull("staticPodPath", staticPodPath);
    fields.putUnlessNull("resolvConf", resolvConf);
    fields.putUnlessNull("providerID", providerId);
    fields.putUnlessNull("evictionHard", parsePairs("--eviction-hard", evictionHard, "<"));
    fields.putUnlessNull("evictionSoft", parsePairs("--eviction-soft", evictionSoft, "<"));
    fields.putUnlessNull(
        "evictionSoftGracePeriod",
        parsePairs("--eviction-soft-grace-period", evictionSoftGracePeriod, "="));
    fields.putUnlessNull("evictionMaxPodGracePeriod", evictionMaxPodGracePeriod);
    fields.putUnlessNull(
        "evictionMinimumReclaim",
        parsePairs("--eviction-minimum-reclaim", evictionMinimumReclaim, "="));
    fields.putUnlessNull("evictionPressureTransitionPeriod", evictionPressureTransitionPeriod);
    fields.putUnlessNull("systemReserved", parsePairs("--system-reserved", systemReserved, "="));
    fields.putUnlessNull("kubeReserved", parsePairs("--kube-reserved", kubeReserved, "="));
    fields.putUnlessNull("shutdownGracePeriod", shutdownGracePeriod);
    fields.putUnlessNull("shutdownGracePeriodCriticalPods", shutdownGracePeriodCriticalPods);
    fields.putUnlessNull("podPidsLimit", podPidsLimit);
    fields.putUnlessNull("containerLogMaxSize", containerLogMaxSize);
    fields.putUnlessNull("containerLogMaxFiles", containerLogMaxFiles);
    fields.putUnlessNull("containerLogArchiveMaxSize", containerLogArchiveMaxSize);
    fields.putUnlessNull("containerLogArchiveMaxAge", containerLogArchiveMaxAge);
    fields.putUnlessNull("imageGCHighThresholdPercent", imageGcHighThresholdPercent);
    fields.putUnlessNull("imageGCLowThresholdPercent", imageGcLowThresholdPercent);
    fields.putUnlessNull("imageMinimumGCAge", imageMinimumGcAge);
    return fields;
  }

  /** Parses a list such as {@code memory.available<100Mi,nodefs.available<10%}. */
  private static @Nullable JsonObject parsePairs(
      String flag, @Nullable String text, String separator) {
    if (text == null) {
      return null;
    }
    JsonObject pairs = new JsonObject();
    for (String pair : text.isBlank() ? new String[0] : text.split(",")) {
      String[] parts = pair.strip().split(separator, 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException(
            flag + ": expected NAME" + separator + "VALUE, got \"" + pair + "\"");
      }
      pairs.put(parts[0], parts[1]);
    }
    return pairs;
  }
}
