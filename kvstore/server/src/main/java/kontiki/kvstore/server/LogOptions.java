package kontiki.kvstore.server;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags for the log. */
final class LogOptions {
  private static final Logger LOG = LoggerFactory.getLogger(LogOptions.class);
  private static final int DEFAULT_FILE_MEGABYTES = 100;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "debug, info (default), warn, error, panic or fatal.")
  @Nullable String level;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "json, with etcd's field names, or console (default).")
  @Nullable String format;

  @Option(
      names = "--log-outputs",
      converter = CommaList.Converter.class,
      paramLabel = "TARGET,...",
      description = "stderr (default), stdout or files.")
  CommaList outputs = CommaList.EMPTY;

  @Option(
      names = "--enable-log-rotation",
      arity = "0..1",
      fallbackValue = "true",
      description = "Rotate the files in --log-outputs.")
  boolean rotate;

  @Option(
      names = "--log-rotation-config-json",
      paramLabel = "JSON",
      description =
          "Limits for rotation: maxsize (MiB, default 100), maxage (days), maxbackups and"
              + " compress.")
  String rotationJson = "{}";

  /** Throws EtcdMemberStartException if the rotation limits are invalid. */
  EtcdLogSettings settings() {
    // systemd connects a service's standard error to the journal.
    List<String> targets =
        outputs.values().stream()
            .map(output ->
                output.equals("default") || output.equals("systemd/journal")
                    ? EtcdLogSettings.STDERR
                    : output)
            .distinct()
            .toList();
    return new EtcdLogSettings(
        level == null ? null : level(level), validFormat(), targets, rotate ? rotation() : null);
  }

  private @Nullable String validFormat() {
    if (format == null || format.equals("json") || format.equals("console")) {
      return format;
    }
    LOG.warn("--log-format={} is ignored: use json or console", format);
    return null;
  }

  private static @Nullable String level(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return switch (lower) {
      case "debug", "info", "warn", "error" -> lower;
      case "warning" -> "warn";
      case "dpanic", "panic", "fatal" -> "error";
      default -> {
        LOG.warn("--log-level={} is ignored: use debug, info, warn, error, panic or fatal", name);
        yield null;
      }
    };
  }

  private record RotationJson(int maxsize, int maxage, int maxbackups, boolean compress) {}

  private EtcdLogSettings.Rotation rotation() {
    RotationJson limits;
    try {
      // Go matches the keys regardless of case.
      limits = new Gson().fromJson(rotationJson.toLowerCase(Locale.ROOT), RotationJson.class);
    } catch (JsonParseException e) {
      throw new EtcdMemberStartException(
          "--log-rotation-config-json is not valid: " + e.getMessage(), e);
    }
    if (limits == null) {
      throw new EtcdMemberStartException("--log-rotation-config-json must be a JSON object");
    }
    long megabytes = limits.maxsize() > 0 ? limits.maxsize() : DEFAULT_FILE_MEGABYTES;
    return new EtcdLogSettings.Rotation(
        megabytes << 20,
        Math.max(0, limits.maxage()),
        Math.max(0, limits.maxbackups()),
        limits.compress());
  }
}
