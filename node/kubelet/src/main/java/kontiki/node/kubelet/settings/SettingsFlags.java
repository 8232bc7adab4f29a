package kontiki.node.kubelet.settings;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.credential.CredentialPrograms;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Kubernetes' configuration files for a kubelet, and flags that count before them. */
public final class SettingsFlags {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsFlags.class);

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "A KubeletConfiguration in YAML; flags count before it.")
  private @Nullable Path file;

  @Option(
      names = "--config-dir",
      paramLabel = "DIR",
      description = "Files *.conf of the same form, which count before --config; the last most.")
  private @Nullable Path directory;

  @Option(
      names = "--pod-manifest-path",
      paramLabel = "PATH",
      description = "Runs the pods of the manifests in this directory (staticPodPath).")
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
        "Pods are ended at once when less is left (evictionHard; default: memory.available<100Mi,",
        "nodefs.available<10%%,nodefs.inodesFree<5%%,imagefs.available<15%%,imagefs.inodesFree<5%%)."
      })
  private @Nullable String evictionHard;

  @Option(
      names = "--eviction-soft",
      paramLabel = "SIGNAL<AMOUNT,...",
      description = "Pods are ended when less is left for some time (evictionSoft).")
  private @Nullable String evictionSoft;

  @Option(
      names = "--eviction-soft-grace-period",
      paramLabel = "SIGNAL=TIME,...",
      description = "For how long, of each signal of --eviction-soft (evictionSoftGracePeriod).")
  private @Nullable String evictionSoftGracePeriod;

  @Option(
      names = "--eviction-max-pod-grace-period",
      paramLabel = "SECONDS",
      description = "The most that pods then get to stop (evictionMaxPodGracePeriod; default: 0).")
  private @Nullable Long evictionMaxPodGracePeriod;

  @Option(
      names = "--eviction-minimum-reclaim",
      paramLabel = "SIGNAL=AMOUNT,...",
      description = "So much more than the threshold is freed (evictionMinimumReclaim).")
  private @Nullable String evictionMinimumReclaim;

  @Option(
      names = "--eviction-pressure-transition-period",
      paramLabel = "TIME",
      description = {
        "How long the node tells of a pressure after it has gone",
        "(evictionPressureTransitionPeriod; default: 5m)."
      })
  private @Nullable String evictionPressureTransitionPeriod;

  @Option(
      names = "--system-reserved",
      paramLabel = "RESOURCE=AMOUNT,...",
      description = "What the system keeps of cpu, memory, ephemeral-storage (systemReserved).")
  private @Nullable String systemReserved;

  @Option(
      names = "--kube-reserved",
      paramLabel = "RESOURCE=AMOUNT,...",
      description = "What kubelet and container engine keep of them (kubeReserved).")
  private @Nullable String kubeReserved;

  @Option(
      names = "--pod-max-pids",
      paramLabel = "COUNT",
      description = "The most processes and threads of a pod (podPidsLimit; default: -1, any).")
  private @Nullable String podPidsLimit;

  @Option(
      names = "--container-log-max-size",
      paramLabel = "SIZE",
      description = "A larger log is moved away (containerLogMaxSize; default: 10Mi).")
  private @Nullable String containerLogMaxSize;

  @Option(
      names = "--container-log-max-files",
      paramLabel = "COUNT",
      description = "So many files of a log are kept (containerLogMaxFiles; default: 5).")
  private @Nullable String containerLogMaxFiles;

  @Option(
      names = "--image-gc-high-threshold",
      paramLabel = "PERCENT",
      description =
          "Unused images go from a disk so full (imageGCHighThresholdPercent; default: 85).")
  private @Nullable String imageGcHighThresholdPercent;

  @Option(
      names = "--image-gc-low-threshold",
      paramLabel = "PERCENT",
      description = "Until it is only so full (imageGCLowThresholdPercent; default: 80).")
  private @Nullable String imageGcLowThresholdPercent;

  @Option(
      names = "--minimum-image-ttl-duration",
      paramLabel = "TIME",
      description = "An unused image stays at least so long (imageMinimumGCAge; default: 2m).")
  private @Nullable String imageMinimumGcAge;

  @Option(
      names = "--shutdown-grace-period",
      paramLabel = "TIME",
      description = {
        "When the machine shuts down, pods are ended within this time (shutdownGracePeriod).",
        "They run on where the kubelet alone ends."
      })
  private @Nullable String shutdownGracePeriod;

  @Option(
      names = "--shutdown-grace-period-critical-pods",
      paramLabel = "TIME",
      description = "The last part of it, for critical pods (shutdownGracePeriodCriticalPods).")
  private @Nullable String shutdownGracePeriodCriticalPods;

  @Option(
      names = "--image-credential-provider-config",
      paramLabel = "FILE",
      description = "A CredentialProviderConfig: programs that get credentials of registries.")
  private @Nullable Path credentialProviderConfig;

  @Option(
      names = "--image-credential-provider-bin-dir",
      paramLabel = "DIR",
      description = "Where those programs are.")
  private @Nullable Path credentialProviderDirectory;

  /**
   * What the files say.
   *
   * @throws IOException naming what is wrong
   */
  public JsonObject files() throws IOException {
    return ConfigurationFiles.load(Optional.ofNullable(file), Optional.ofNullable(directory));
  }

  /**
   * What files and flags say together. Fields that nobody has a use for are logged.
   *
   * @param fields of the files
   * @throws IOException naming what is wrong
   */
  public NodeSettings read(JsonObject fields) throws IOException {
    try {
      JsonObject flags = flags();
      // A flag stands for the whole field, and not for some of its entries.
      flags.forEach(fields::put);
      NodeSettings settings = NodeSettings.of(fields);
      List<String> unused = fields.keys();
      if (!unused.isEmpty()) {
        LOG.warn("event=configuration-without-effect fields={}", unused);
      }
      return withPrograms(settings);
    } catch (IllegalArgumentException wrong) {
      throw new IOException("the kubelet's configuration: " + wrong.getMessage(), wrong);
    }
  }

  private NodeSettings withPrograms(NodeSettings settings) {
    if (credentialProviderConfig == null && credentialProviderDirectory == null) {
      return settings;
    }
    if (credentialProviderConfig == null || credentialProviderDirectory == null) {
      throw new IllegalArgumentException(
          "--image-credential-provider-config and --image-credential-provider-bin-dir belong"
              + " together");
    }
    return settings.with(
        new CredentialPrograms.Place(credentialProviderConfig, credentialProviderDirectory));
  }

  private JsonObject flags() {
    JsonObject fields = new JsonObject();
    put(fields, "staticPodPath", staticPodPath);
    put(fields, "resolvConf", resolvConf);
    put(fields, "evictionHard", pairs("--eviction-hard", evictionHard, "<"));
    put(fields, "evictionSoft", pairs("--eviction-soft", evictionSoft, "<"));
    put(
        fields,
        "evictionSoftGracePeriod",
        pairs("--eviction-soft-grace-period", evictionSoftGracePeriod, "="));
    put(fields, "evictionMaxPodGracePeriod", evictionMaxPodGracePeriod);
    put(
        fields,
        "evictionMinimumReclaim",
        pairs("--eviction-minimum-reclaim", evictionMinimumReclaim, "="));
    put(fields, "evictionPressureTransitionPeriod", evictionPressureTransitionPeriod);
    put(fields, "systemReserved", pairs("--system-reserved", systemReserved, "="));
    put(fields, "kubeReserved", pairs("--kube-reserved", kubeReserved, "="));
    put(fields, "shutdownGracePeriod", shutdownGracePeriod);
    put(fields, "shutdownGracePeriodCriticalPods", shutdownGracePeriodCriticalPods);
    put(fields, "podPidsLimit", podPidsLimit);
    put(fields, "containerLogMaxSize", containerLogMaxSize);
    put(fields, "containerLogMaxFiles", containerLogMaxFiles);
    put(fields, "imageGCHighThresholdPercent", imageGcHighThresholdPercent);
    put(fields, "imageGCLowThresholdPercent", imageGcLowThresholdPercent);
    put(fields, "imageMinimumGCAge", imageMinimumGcAge);
    return fields;
  }

  private static void put(JsonObject fields, String name, @Nullable Object value) {
    if (value != null) {
      fields.put(name, value);
    }
  }

  /** Reads {@code memory.available<100Mi,nodefs.available<10%}. */
  private static @Nullable JsonObject pairs(String flag, @Nullable String text, String between) {
    if (text == null) {
      return null;
    }
    JsonObject pairs = new JsonObject();
    for (String pair : text.isBlank() ? new String[0] : text.split(",")) {
      String[] parts = pair.strip().split(between, 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException(
            flag + ": write NAME" + between + "VALUE instead of \"" + pair + "\"");
      }
      pairs.put(parts[0], parts[1]);
    }
    return pairs;
  }
}
