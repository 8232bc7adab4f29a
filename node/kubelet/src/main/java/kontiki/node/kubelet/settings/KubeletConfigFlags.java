package kontiki.node.kubelet.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.base.files.FileWatcher;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The flags that locate the kubelet's configuration files, and one for each implemented row. */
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

  @Mixin private SkipSettingFlag skipped = new SkipSettingFlag();

  private final Map<KubeletSetting, OptionSpec> options = new LinkedHashMap<>();

  private final Path hostRoot;
  private volatile List<String> ignoredFields = List.of();
  private volatile String rejection = "";

  public KubeletConfigFlags() {
    this(Path.of("/"));
  }

  /**
   * @param hostRoot the directory that has the host's proc and sys
   */
  KubeletConfigFlags(Path hostRoot) {
    this.hostRoot = hostRoot;
  }

  /** Checks settings against the host. */
  public interface HostCheck {
    /** Throws an IOException or IllegalArgumentException if a kubelet would not start. */
    void check(KubeletSettings settings) throws IOException;
  }

  @Spec
  void addOptions(CommandSpec spec) {
    for (KubeletSetting row : KubeletSetting.ALL) {
      if (row.isImplemented() && !row.flag().isEmpty() && !row.label().isEmpty()) {
        OptionSpec option = options.computeIfAbsent(row, KubeletConfigFlags::option);
        if (!spec.optionsMap().containsKey(row.flag())) {
          spec.addOption(option);
        }
      }
    }
  }

  private static OptionSpec option(KubeletSetting row) {
    List<String> notes = new ArrayList<>(row.field().isEmpty() ? List.of() : List.of(row.field()));
    row.values().forEach(value -> notes.add("default: " + value));
    String suffix = notes.isEmpty() ? "." : " (" + String.join("; ", notes) + ").";
    return OptionSpec.builder(row.flag())
        .type(row.isBoolean() ? Boolean.class : row.isList() ? String[].class : String.class)
        .paramLabel(row.label())
        .description((row.description() + suffix).replace("%", "%%"))
        .build();
  }

  /** Returns the files' merged fields, or throws an IOException that describes the problem. */
  public JsonObject loadFiles() throws IOException {
    return KubeletConfigLoader.load(Optional.ofNullable(file), Optional.ofNullable(directory));
  }

  /** Like {@link #read(JsonObject, Consumer)}, and logs the warnings. */
  public KubeletSettings read(JsonObject files) throws IOException {
    List<String> warnings = new ArrayList<>();
    KubeletSettings settings = read(files, warnings::add);
    warnings.stream()
        .filter(warning -> !ignoredFields.contains(warning))
        .forEach(warning -> LOG.warn("event=configuration-without-effect error={}", warning));
    ignoredFields = List.copyOf(warnings);
    return settings;
  }

  /** Returns what is wrong in the files as they were read last. Thread-safe. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (!rejection.isEmpty()) {
      problems.add("the configuration is not applied, and the next start will fail: " + rejection);
    }
    ignoredFields.forEach(warning -> problems.add("in the configuration, " + warning));
    if (directory != null) {
      problems.addAll(KubeletConfigLoader.skippedFiles(Optional.ofNullable(file), directory));
    }
    return problems;
  }

  /**
   * Parses the files' fields and the flags. A flag replaces its whole field.
   *
   * @param warnings receives a message for each field that has no effect
   * @throws IOException describing the problem
   */
  public KubeletSettings read(JsonObject files, Consumer<String> warnings) throws IOException {
    try {
      ConfigFileFields sorted = ConfigFileFields.of(files);
      Optional<String> refusal = skipped.check(sorted.refused(), warnings);
      if (refusal.isPresent()) {
        throw new IllegalArgumentException(
            refusal.get() + " to the kubelet's flags (in a cluster, with --kubelet-arg)");
      }
      sorted.ignored().values().forEach(warnings);
      ConfigFields fields = ConfigFields.withDefaults(sorted.implemented());
      for (Map.Entry<KubeletSetting, OptionSpec> each : options.entrySet()) {
        Object value = each.getValue().getValue();
        if (value != null) {
          String text = value instanceof String[] all ? String.join(",", all) : value.toString();
          fields = fields.with(each.getKey().key(), each.getKey().parse(text));
        }
      }
      CgroupSettings.warnings(fields).forEach(warnings);
      checkHost(fields);
      return KubeletSettings.parse(fields);
    } catch (IllegalArgumentException invalid) {
      throw new IOException("invalid kubelet configuration: " + invalid.getMessage(), invalid);
    }
  }

  private void checkHost(ConfigFields fields) throws IOException {
    // The first line is a header. A kernel that cannot swap has no such file.
    Path swaps = hostRoot.resolve("proc/swaps");
    if (fields.bool("failSwapOn") && Files.exists(swaps) && Files.readAllLines(swaps).size() > 1) {
      throw new IllegalArgumentException(
          "failSwapOn is true, and this host has swap: run 'swapoff -a', or set it to false");
    }
    if (fields.bool("failCgroupV1")
        && !Files.exists(hostRoot.resolve("sys/fs/cgroup/cgroup.controllers"))) {
      throw new IllegalArgumentException(
          "failCgroupV1 is true, and this host has cgroup v1: boot it with cgroup v2, or set it to"
              + " false");
    }
  }

  /**
   * Blocks until the files result in other settings that are valid. Invalid ones are logged.
   *
   * @param files the fields that {@code current} was read from
   */
  public void awaitChange(JsonObject files, KubeletSettings current, HostCheck host)
      throws InterruptedException {
    JsonObject seen = files;
    String seenError = "";
    try (FileWatcher watcher =
        new FileWatcher(Stream.of(file, directory).filter(Objects::nonNull).toList())) {
      while (true) {
        boolean isLoaded = false;
        try {
          JsonObject latest = loadFiles();
          isLoaded = true;
          if (!latest.equals(seen)) {
            seen = latest;
            KubeletSettings next = read(latest);
            if (!next.fields().equals(current.fields())) {
              host.check(next);
              return;
            }
            seenError = "";
          }
          rejection = seenError;
        } catch (IOException | IllegalArgumentException invalid) {
          String error = String.valueOf(invalid.getMessage());
          if (!error.equals(rejection)) {
            LOG.error("event=configuration-not-applied error={}", error);
          }
          rejection = error;
          seenError = isLoaded ? error : seenError;
        }
        watcher.await();
      }
    }
  }
}
