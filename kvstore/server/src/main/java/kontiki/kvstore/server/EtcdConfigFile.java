package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.YamlFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts etcd's configuration file to the equivalent flags. Keys are flag names; TLS settings are
 * nested under {@code client-transport-security} and {@code peer-transport-security}.
 */
final class EtcdConfigFile {
  private static final Map<String, String> CLIENT =
      Map.of("allowed-hostname", "client-cert-allowed-hostname");
  private static final Map<String, String> PEER =
      Map.of(
          "allowed-cn", "peer-cert-allowed-cn", "allowed-hostname", "peer-cert-allowed-hostname");
  private static final Map<String, String> SOCKET =
      Map.of("reuse-port", "socket-reuse-port", "reuse-address", "socket-reuse-address");

  /** Flags whose numeric value in a file is in nanoseconds, as in etcd. */
  private static final Set<String> DURATIONS =
      Set.of(
          "--compact-hash-check-time",
          "--compaction-sleep-interval",
          "--corrupt-check-time",
          "--warning-unary-request-duration",
          "--watch-progress-notify-interval");

  /** Keys from older etcd releases that are still in etcd's sample file; etcd ignores them too. */
  private static final Set<String> REMOVED =
      Set.of(
          "enable-v2",
          "max-snapshots",
          "proxy",
          "proxy-dial-timeout",
          "proxy-failure-wait",
          "proxy-read-timeout",
          "proxy-refresh-interval",
          "proxy-write-timeout",
          "v2-deprecation");

  /** YAML 1.1 booleans, which etcd accepts. */
  private static final Map<String, String> BOOLEANS =
      Map.of(
          "y", "true", "yes", "true", "on", "true", "true", "true", "n", "false", "no", "false",
          "off", "false", "false", "false");

  private static final Logger LOG = LoggerFactory.getLogger(EtcdConfigFile.class);

  private final Path file;
  private final TreeMap<String, EtcdFlags.Flag> known = EtcdFlags.all();
  private final List<String> arguments = new ArrayList<>();

  private EtcdConfigFile(Path file) {
    this.file = file;
  }

  /**
   * Returns the file's settings as {@code --name=value} arguments.
   *
   * @throws EtcdMemberStartException if the file cannot be read or has an unknown key
   */
  static List<String> arguments(Path file) {
    Object content;
    try {
      content = YamlFiles.parse(TextFiles.read(file));
    } catch (IOException e) {
      throw new EtcdMemberStartException("--config-file " + file + " cannot be read: " + e, e);
    } catch (IllegalArgumentException e) {
      throw new EtcdMemberStartException("--config-file " + file + " " + e.getMessage(), e);
    }
    EtcdConfigFile config = new EtcdConfigFile(file);
    if (content instanceof Map<?, ?> keys) {
      keys.forEach((key, value) -> config.add(String.valueOf(key), value));
    } else if (content != null) {
      throw new EtcdMemberStartException(
          "--config-file " + file + " must be a mapping of keys to values");
    }
    return config.arguments;
  }

  private void add(String key, @Nullable Object value) {
    switch (key) {
      case "client-transport-security" -> addSection(key, value, "", CLIENT);
      case "peer-transport-security" -> addSection(key, value, "peer-", PEER);
      case "socket-options" -> addSection(key, value, "socket-", SOCKET);
      default -> addFlag(key, key, value);
    }
  }

  private void addSection(
      String name, @Nullable Object content, String prefix, Map<String, String> names) {
    if (content instanceof Map<?, ?> keys) {
      keys.forEach((key, value) -> {
        String keyName = String.valueOf(key);
        addFlag(names.getOrDefault(keyName, prefix + keyName), name + "." + keyName, value);
      });
    } else if (content != null) {
      throw new EtcdMemberStartException(
          "--config-file " + file + ": " + name + " must be a mapping");
    }
  }

  private void addFlag(String name, String key, @Nullable Object value) {
    if (REMOVED.contains(key)) {
      LOG.warn("--config-file {}: {} is ignored, because etcd no longer has it", file, key);
      return;
    }
    String currentName = DeprecatedFlags.translate("--" + name);
    boolean deprecated = !currentName.equals("--" + name);
    if (!(deprecated || known.containsKey("--" + name))
        || name.equals("config-file")
        || name.equals("version")) {
      throw new EtcdMemberStartException(
          "--config-file " + file + ": unknown key " + key + "; keys are etcd's flags, without --");
    }
    if (value instanceof Map) {
      throw new EtcdMemberStartException(
          "--config-file " + file + ": " + key + " must not be a mapping");
    }
    if (value != null) {
      boolean nanos = value instanceof Number && DURATIONS.contains(currentName);
      EtcdFlags.Flag flag = known.get(currentName);
      // A deprecated flag with no current equivalent flag is a feature gate.
      boolean isBoolean = flag == null || flag.isBoolean();
      String text =
          isBoolean
              ? BOOLEANS.getOrDefault(text(value).toLowerCase(Locale.ROOT), text(value))
              : text(value);
      arguments.add("--" + name + "=" + text + (nanos ? "ns" : ""));
    }
  }

  private static String text(Object value) {
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
        : String.valueOf(value);
  }
}
