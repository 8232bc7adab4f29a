package kontiki.orchestrator.scheduler.profile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.LeaderElector;
import kontiki.orchestrator.component.ElectedProcess;

/**
 * A parsed {@code KubeSchedulerConfiguration} (kubescheduler.config.k8s.io). Unsupported fields are
 * rejected by name, except for request and thread limits, which this scheduler does not need.
 */
public record SchedulerConfiguration(
    Optional<Path> kubeconfig,
    Optional<ElectedProcess.Settings> election,
    List<SchedulerProfile> profiles,
    Duration initialBackoff,
    Duration maxBackoff,
    List<ExtenderConfig> extenders) {
  public static final String COMPONENT = "kube-scheduler";

  private static final String GROUP = "kubescheduler.config.k8s.io/";
  private static final List<String> FIELDS =
      List.of(
          "clientConnection",
          "leaderElection",
          "profiles",
          "extenders",
          "percentageOfNodesToScore",
          "podInitialBackoffSeconds",
          "podMaxBackoffSeconds",
          "parallelism",
          "enableProfiling",
          "enableContentionProfiling",
          "delayCacheUntilActive");

  public SchedulerConfiguration {
    profiles = List.copyOf(profiles);
  }

  /** Returns the default configuration, with one profile of the given name. */
  public static SchedulerConfiguration defaults(String name) {
    return new SchedulerConfiguration(
        Optional.empty(),
        Optional.empty(),
        List.of(SchedulerProfile.of(name)),
        Duration.ofSeconds(1),
        Duration.ofSeconds(10),
        List.of());
  }

  /** Loads a file, or throws an IOException that names the invalid field. */
  public static SchedulerConfiguration load(Path file) throws IOException {
    byte[] text = Files.readAllBytes(file);
    try {
      return parse(text);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  static SchedulerConfiguration parse(byte[] text) {
    JsonObject file;
    try {
      file = Yaml.parseObject(text, JsonLimits.REQUEST, field -> {});
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("invalid YAML: " + e.getMessage(), e);
    }
    String kind = "KubeSchedulerConfiguration";
    if (!file.string("apiVersion", "").startsWith(GROUP) || !file.string("kind", "").equals(kind)) {
      throw new IllegalArgumentException("expected apiVersion: " + GROUP + "v1, kind: " + kind);
    }
    file.remove("apiVersion");
    file.remove("kind");
    requireKnownFields(file, "", FIELDS);
    int percentage = percentage(file, "");
    List<SchedulerProfile> profiles = new ArrayList<>();
    List<ExtenderConfig> extenders = ExtenderConfig.parseAll(file.objects("extenders"));
    for (JsonObject one :
        file.objects("profiles").isEmpty() ? List.of(new JsonObject()) : file.objects("profiles")) {
      profiles.add(profile(one, "profiles[" + profiles.size() + "]", percentage, extenders));
    }
    Set<String> names = new HashSet<>();
    for (SchedulerProfile profile : profiles) {
      if (!names.add(profile.name())) {
        throw invalid("profiles", "duplicate schedulerName " + profile.name());
      }
    }
    String kubeconfig = file.stringAt("clientConnection", "kubeconfig");
    Duration initial = seconds(file, "podInitialBackoffSeconds", 1);
    Duration max = seconds(file, "podMaxBackoffSeconds", 10);
    if (max.compareTo(initial) < 0) {
      throw invalid("podMaxBackoffSeconds", "must not be less than podInitialBackoffSeconds");
    }
    boolean given = kubeconfig != null && !kubeconfig.isEmpty();
    return new SchedulerConfiguration(
        given ? Optional.of(Path.of(kubeconfig)) : Optional.empty(),
        Optional.ofNullable(file.object("leaderElection")).map(SchedulerConfiguration::election),
        profiles,
        initial,
        max,
        extenders);
  }

  private static ElectedProcess.Settings election(JsonObject section) {
    String path = "leaderElection";
    requireKnownFields(
        section,
        path,
        List.of(
            "leaderElect",
            "leaseDuration",
            "renewDeadline",
            "retryPeriod",
            "resourceLock",
            "resourceName",
            "resourceNamespace"));
    if (!section.string("resourceLock", "leases").equals("leases")) {
      throw invalid(path + ".resourceLock", "must be leases");
    }
    return new ElectedProcess.Settings(
        !Boolean.FALSE.equals(section.get("leaderElect")),
        section.string("resourceNamespace", "kube-system"),
        section.string("resourceName", COMPONENT),
        Optional.empty(),
        new LeaderElector.Timing(
            duration(section, "leaseDuration", "15s"),
            duration(section, "renewDeadline", "10s"),
            duration(section, "retryPeriod", "2s")));
  }

  private static Duration duration(JsonObject section, String key, String defaultValue) {
    Long nanos = GoDuration.parse(section.string(key, defaultValue));
    if (nanos == null || nanos <= 0) {
      throw invalid("leaderElection." + key, "must be a positive duration such as " + defaultValue);
    }
    return Duration.ofNanos(nanos);
  }

  private static Duration seconds(JsonObject file, String key, long defaultValue) {
    long seconds = file.integer(key, defaultValue);
    if (seconds < 1 || seconds > Duration.ofDays(1).toSeconds()) {
      throw invalid(key, "must be between 1 and 86400");
    }
    return Duration.ofSeconds(seconds);
  }

  private static int percentage(JsonObject object, String path) {
    long percentage = object.integer("percentageOfNodesToScore", 0);
    if (percentage < 0 || percentage > 100) {
      throw invalid(path + "percentageOfNodesToScore", "must be between 0 and 100");
    }
    return (int) percentage;
  }

  private static SchedulerProfile profile(
      JsonObject profile, String path, int percentage, List<ExtenderConfig> extenders) {
    requireKnownFields(
        profile,
        path,
        List.of("schedulerName", "plugins", "pluginConfig", "percentageOfNodesToScore"));
    PluginSetBuilder plugins = new PluginSetBuilder();
    JsonObject pluginsSection = profile.object("plugins");
    if (pluginsSection != null) {
      plugins.read(pluginsSection, path + ".plugins");
    }
    return plugins.profile(
        profile.string("schedulerName", SchedulerProfile.DEFAULT_NAME),
        profile.has("percentageOfNodesToScore") ? percentage(profile, path + ".") : percentage,
        PluginArgsParser.read(profile.objects("pluginConfig"), path + ".pluginConfig", extenders));
  }

  static void requireKnownFields(JsonObject object, String path, List<String> keys) {
    for (String key : object.keys()) {
      if (!keys.contains(key)) {
        throw invalid((path.isEmpty() ? "" : path + ".") + key, "unknown or unsupported field");
      }
    }
  }

  static IllegalArgumentException invalid(String path, String reason) {
    return new IllegalArgumentException(path + ": " + reason);
  }
}
