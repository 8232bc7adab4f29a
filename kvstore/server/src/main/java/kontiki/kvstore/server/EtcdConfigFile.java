package kontiki.kvstore.server;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.YamlFiles;
import org.jspecify.annotations.Nullable;

/**
 * Converts etcd's configuration file to the equivalent flags. Keys are flag names; TLS settings are
 * nested under {@code client-transport-security} and {@code peer-transport-security}.
 */
final class EtcdConfigFile {
  private static final Map<String, String> CLIENT =
      Map.of(
          "allowed-cn",
          "client-cert-allowed-cn",
          "allowed-hostname",
          "client-cert-allowed-hostname");
  private static final Map<String, String> PEER =
      Map.of(
          "allowed-cn", "peer-cert-allowed-cn", "allowed-hostname", "peer-cert-allowed-hostname");
  private static final Map<String, String> SOCKET =
      Map.of("reuse-port", "socket-reuse-port", "reuse-address", "socket-reuse-address");

  private static final Map<String, String> DISCOVERY_AUTH = Map.of("username", "discovery-user");

  /** Settings for which etcd has no flag. */
  private static final Set<String> FILE_ONLY =
      Set.of("--client-cert-allowed-cn", SkipSettingFlag.NAME);

  /** Keys of etcd's sample file and of its earlier releases that restrict nothing. */
  private static final Pattern HARMLESS_KEY =
      Pattern.compile(
          "proxy(-.*-(wait|interval|timeout))?|enable-v2|debug|log-.*|experimental-.*|.*\\.skip-client-san-verification");

  /** Flags whose numeric value in a file is in nanoseconds, as in etcd. */
  private static final Set<String> DURATIONS =
      Set.of(
          "--compact-hash-check-time",
          "--compaction-sleep-interval",
          "--corrupt-check-time",
          "--discovery-request-timeout",
          "--warning-unary-request-duration",
          "--watch-progress-notify-interval");

  /** YAML 1.1 booleans, which etcd accepts. */
  private static final Map<String, String> BOOLEANS =
      Map.of(
          "y", "true", "yes", "true", "on", "true", "true", "true", "n", "false", "no", "false",
          "off", "false", "false", "false");

  private final Path file;
  private final TreeMap<String, EtcdFlags.Flag> known = EtcdFlags.all();
  private final List<String> arguments = new ArrayList<>();

  private final Consumer<String> warnings;
  private final Map<String, String> refused;

  private EtcdConfigFile(Path file, Consumer<String> warnings, Map<String, String> refused) {
    this.refused = refused;
    this.warnings = warnings;
    this.file = file;
  }

  /**
   * Returns the file's settings as {@code --name=value} arguments.
   *
   * @param refused receives a reason for each unknown key that may restrict access
   * @throws EtcdMemberStartException if the file cannot be read
   */
  static List<String> arguments(Path file, Consumer<String> warnings, Map<String, String> refused) {
    Object content;
    try {
      content = YamlFiles.parse(TextFiles.read(file));
    } catch (IOException e) {
      throw new EtcdMemberStartException("--config-file " + file + " cannot be read: " + e, e);
    } catch (IllegalArgumentException e) {
      throw new EtcdMemberStartException("--config-file " + file + " " + e.getMessage(), e);
    }
    EtcdConfigFile config = new EtcdConfigFile(file, warnings, refused);
    if (content instanceof Map<?, ?> keys) {
      keys.forEach((key, value) -> config.add(name(key), value));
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
      case "discovery-config" -> addSection(key, value, "discovery-", Map.of());
      case "experimental-snapshot-catch-up-entries" ->
          addFlag("snapshot-catchup-entries", key, value);
      default -> addFlag(key, key, value);
    }
  }

  private void addSection(
      String name, @Nullable Object content, String prefix, Map<String, String> names) {
    if (content instanceof Map<?, ?> keys) {
      keys.forEach((key, value) -> {
        String keyName = name(key);
        if (name.equals("discovery-config")
            && (keyName.equals("secure") || keyName.equals("auth"))) {
          addSection(name + "." + keyName, value, prefix, DISCOVERY_AUTH);
        } else {
          addFlag(names.getOrDefault(keyName, prefix + keyName), name + "." + keyName, value);
        }
      });
    } else if (content != null) {
      throw new EtcdMemberStartException(
          "--config-file " + file + ": " + name + " must be a mapping");
    }
  }

  private void addFlag(String name, String key, @Nullable Object value) {

    String currentName = DeprecatedFlags.translate("--" + name);
    boolean deprecated = !currentName.equals("--" + name);
    if (!(deprecated || known.containsKey(currentName) || FILE_ONLY.contains(currentName))
        || name.equals("config-file")
        || name.equals("version")) {
      skipUnknown(key, value);
      return;
    }
    if (value instanceof Map) {
      throw new EtcdMemberStartException(
          "--config-file " + file + ": " + key + " must not be a mapping");
    }
    if (value != null) {
      boolean nanos = value instanceof Number && DURATIONS.contains(currentName);
      EtcdFlags.Flag flag = known.get(currentName);
      // A deprecated flag with no current equivalent flag is a feature gate.
      boolean isBoolean = flag == null ? deprecated : flag.isBoolean();
      String text =
          isBoolean
              ? BOOLEANS.getOrDefault(text(value).toLowerCase(Locale.ROOT), text(value))
              : text(value);
      arguments.add("--" + name + "=" + text + (nanos ? "ns" : ""));
    }
  }

  /** etcd ignores unknown keys. A misspelled restriction must not leave a port open, though. */
  private void skipUnknown(String key, @Nullable Object value) {
    if (value == null || text(value).isEmpty() || HARMLESS_KEY.matcher(key).matches()) {
      warnings.accept("--config-file " + file + ": unknown key " + key + " is ignored, as in etcd");
    } else {
      refused.put(key, "the key in " + file + " is unknown; check the spelling");
    }
  }

  /** etcd matches keys regardless of case. */
  private static String name(Object key) {
    return String.valueOf(key).toLowerCase(Locale.ROOT);
  }

  private static String text(Object value) {
    if (value instanceof Double number && Double.isFinite(number)) {
      // Templates write large integers as 8e+09.
      return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
        : String.valueOf(value);
  }
}
