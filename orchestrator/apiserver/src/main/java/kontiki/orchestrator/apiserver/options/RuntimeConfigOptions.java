package kontiki.orchestrator.apiserver.options;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The flag that turns built-in APIs off and on. */
public final class RuntimeConfigOptions {
  private static final Logger LOG = LoggerFactory.getLogger(RuntimeConfigOptions.class);
  private static final String FLAG = "--runtime-config";
  private static final String CORE = "v1";
  private static final Set<String> STABLE = Set.of("api/all", "api/ga");
  private static final Set<String> PRERELEASE = Set.of("api/alpha", "api/beta", "api/legacy");

  @Option(
      names = FLAG,
      split = ",",
      paramLabel = "API=BOOL",
      description =
          "Built-in APIs to disable or enable, as api/all, api/ga, GROUP/VERSION or"
              + " GROUP/VERSION/RESOURCE. Default: all stable APIs.")
  private List<String> entries = List.of();

  /** Returns the built-in resources to serve. The most specific entry decides for each. */
  public ResourceCatalog served() {
    ResourceCatalog builtin = ResourceCatalog.builtin();
    Map<String, Boolean> settings = parse();
    if (settings.isEmpty()) {
      return builtin;
    }
    Set<String> known =
        builtin.types().stream().flatMap(type -> keys(type).stream()).collect(Collectors.toSet());
    settings.forEach((key, enabled) -> check(key, enabled, known));
    if (!isEnabled(List.of(CORE, "api/ga", "api/all"), settings)) {
      throw new IllegalArgumentException(FLAG + ": the core API cannot be disabled: add v1=true");
    }
    return ResourceCatalog.of(
        builtin.types().stream().filter(type -> isEnabled(keys(type), settings)).toList());
  }

  private static List<String> keys(ResourceType type) {
    return List.of(type.apiVersion() + "/" + type.plural(), type.apiVersion(), "api/ga", "api/all");
  }

  private static boolean isEnabled(List<String> keys, Map<String, Boolean> settings) {
    return keys.stream().map(settings::get).filter(Objects::nonNull).findFirst().orElse(true);
  }

  private Map<String, Boolean> parse() {
    Map<String, Boolean> settings = new LinkedHashMap<>();
    for (String entry : entries) {
      String[] parts = entry.split("=", 2);
      String key = parts[0].strip().replaceFirst("^(api)?/v1(?=/|$)", CORE);
      String value = parts.length == 1 ? "" : parts[1].strip();
      if (!value.matches("(?i)|true|false")) {
        throw new IllegalArgumentException(
            FLAG + ": the value of " + key + " must be true or false");
      }
      if (!key.isEmpty()) {
        settings.put(key, !value.equalsIgnoreCase("false"));
      }
    }
    return settings;
  }

  private static void check(String key, boolean enabled, Set<String> known) {
    if (PRERELEASE.contains(key) || STABLE.contains(key)) {
      if (enabled && !key.equals("api/ga")) {
        LOG.warn("{}: {} enables no alpha or beta API, because there are none", FLAG, key);
      }
    } else if (!known.contains(key)
        && (enabled || !key.matches("[a-z0-9.]+/v\\d+(alpha|beta)\\d+(/[a-z]+)?"))) {
      // Also refuses to disable an unknown stable API, where a typo would leave the real one on.
      throw new IllegalArgumentException(
          FLAG + ": " + key + " is not served: only the stable versions of Kubernetes' APIs are");
    }
  }
}
