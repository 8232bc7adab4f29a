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
import kontiki.orchestrator.client.ElectedProcess;
import kontiki.orchestrator.client.LeaderElector;

/**
 * A parsed {@code KubeSchedulerConfiguration} (kubescheduler.config.k8s.io). Unsupported fields are
 * rejected by name, except for request and thread limits, which this scheduler does not need.
 */
public record SchedulerFile(
    Optional<Path> kubeconfig,
    Optional<ElectedProcess.Settings> election,
    List<Profile> profiles,
    Duration firstBackoff,
    Duration mostBackoff) {
  public static final String COMPONENT = "kube-scheduler";

  private static final String GROUP = "kubescheduler.config.k8s.io/";
  private static final List<String> FIELDS =
      List.of(
          "clientConnection",
          "leaderElection",
          "profiles",
          "percentageOfNodesToScore",
          "podInitialBackoffSeconds",
          "podMaxBackoffSeconds",
          "parallelism",
          "enableProfiling",
          "enableContentionProfiling",
          "delayCacheUntilActive");

  public SchedulerFile {
    profiles = List.copyOf(profiles);
  }

  /** Returns the default configuration, with one profile of the given name. */
  public static SchedulerFile none(String name) {
    return new SchedulerFile(
        Optional.empty(),
        Optional.empty(),
        List.of(Profile.of(name)),
        Duration.ofSeconds(1),
        Duration.ofSeconds(10));
  }

  /**
   * @throws IOException if the file is invalid; the message names the field
   */
  public static SchedulerFile load(Path file) throws IOException {
    byte[] text = Files.readAllBytes(file);
    try {
      return parse(text);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  static SchedulerFile parse(byte[] text) {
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
    onlyKnows(file, "", FIELDS);
    int percentage = percentage(file, "");
    List<Profile> profiles = new ArrayList<>();
    for (JsonObject one : file.objects("profiles")) {
      profiles.add(profile(one, "profiles[" + profiles.size() + "]", percentage));
    }
    if (profiles.isEmpty()) {
      profiles.add(
          new PluginChoice().profile(Profile.DEFAULT_NAME, percentage, Profile.Settings.DEFAULT));
    }
    Set<String> names = new HashSet<>();
    for (Profile profile : profiles) {
      if (!names.add(profile.name())) {
        throw wrong("profiles", "duplicate schedulerName " + profile.name());
      }
    }
    String kubeconfig = file.stringAt("clientConnection", "kubeconfig");
    Duration first = seconds(file, "podInitialBackoffSeconds", 1);
    Duration most = seconds(file, "podMaxBackoffSeconds", 10);
    if (most.compareTo(first) < 0) {
      throw wrong("podMaxBackoffSeconds", "must not be less than podInitialBackoffSeconds");
    }
    boolean given = kubeconfig != null && !kubeconfig.isEmpty();
    return new SchedulerFile(
        given ? Optional.of(Path.of(kubeconfig)) : Optional.empty(),
        Optional.ofNullable(file.object("leaderElection")).map(SchedulerFile::election),
        profiles,
        first,
        most);
  }

  private static ElectedProcess.Settings election(JsonObject said) {
    String at = "leaderElection";
    onlyKnows(
        said,
        at,
        List.of(
            "leaderElect",
            "leaseDuration",
            "renewDeadline",
            "retryPeriod",
            "resourceLock",
            "resourceName",
            "resourceNamespace"));
    if (!said.string("resourceLock", "leases").equals("leases")) {
      throw wrong(at + ".resourceLock", "must be leases");
    }
    return new ElectedProcess.Settings(
        !Boolean.FALSE.equals(said.get("leaderElect")),
        said.string("resourceNamespace", "kube-system"),
        said.string("resourceName", COMPONENT),
        Optional.empty(),
        new LeaderElector.Timing(
            duration(said, "leaseDuration", "15s"),
            duration(said, "renewDeadline", "10s"),
            duration(said, "retryPeriod", "2s")));
  }

  private static Duration duration(JsonObject said, String key, String otherwise) {
    Long nanos = GoDuration.parse(said.string(key, otherwise));
    if (nanos == null || nanos <= 0) {
      throw wrong("leaderElection." + key, "must be a positive duration such as " + otherwise);
    }
    return Duration.ofNanos(nanos);
  }

  private static Duration seconds(JsonObject file, String key, long otherwise) {
    long seconds = file.integer(key, otherwise);
    if (seconds < 1 || seconds > Duration.ofDays(1).toSeconds()) {
      throw wrong(key, "must be between 1 and 86400");
    }
    return Duration.ofSeconds(seconds);
  }

  private static int percentage(JsonObject object, String at) {
    long percentage = object.integer("percentageOfNodesToScore", 0);
    if (percentage < 0 || percentage > 100) {
      throw wrong(at + "percentageOfNodesToScore", "must be between 0 and 100");
    }
    return (int) percentage;
  }

  private static Profile profile(JsonObject profile, String at, int percentage) {
    onlyKnows(
        profile,
        at,
        List.of("schedulerName", "plugins", "pluginConfig", "percentageOfNodesToScore"));
    PluginChoice plugins = new PluginChoice();
    JsonObject chosen = profile.object("plugins");
    if (chosen != null) {
      plugins.read(chosen, at + ".plugins");
    }
    return plugins.profile(
        profile.string("schedulerName", Profile.DEFAULT_NAME),
        profile.has("percentageOfNodesToScore") ? percentage(profile, at + ".") : percentage,
        PluginSettings.read(profile.objects("pluginConfig"), at + ".pluginConfig"));
  }

  static void onlyKnows(JsonObject object, String at, List<String> keys) {
    for (String key : object.keys()) {
      if (!keys.contains(key)) {
        throw wrong((at.isEmpty() ? "" : at + ".") + key, "unknown or unsupported field");
      }
    }
  }

  static IllegalArgumentException wrong(String at, String why) {
    return new IllegalArgumentException(at + ": " + why);
  }
}
