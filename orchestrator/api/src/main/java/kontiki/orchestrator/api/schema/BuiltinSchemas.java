package kontiki.orchestrator.api.schema;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The struct types of the published Kubernetes API, loaded from the type tables in this package's
 * resources. Each group version is loaded on first use. Thread-safe.
 */
public final class BuiltinSchemas {
  private static final Map<String, String> PACKAGE_OVERRIDES =
      Map.of(
          "", "core",
          "internal.apiserver.k8s.io", "apiserverinternal");

  private static final Map<String, Map<String, StructType>> LOADED = new ConcurrentHashMap<>();

  private BuiltinSchemas() {}

  /**
   * Returns the type for an apiVersion and kind, such as {@code apps/v1} and {@code Deployment}, or
   * null if it is unknown.
   */
  public static @Nullable StructType forKind(String apiVersion, String kind) {
    GroupVersion version = GroupVersion.parse(apiVersion);
    return forKind(version.group(), version.version(), kind);
  }

  /**
   * Returns the type of a kind, or null if it is unknown. The meta/v1 kinds, such as Status and
   * DeleteOptions, exist in every group.
   */
  public static @Nullable StructType forKind(String group, String version, String kind) {
    StructType type = find(home(group) + "/" + version, kind);
    if (type == null || !type.typed()) {
      type = find("meta/v1", kind);
    }
    return type != null && type.typed() ? type : null;
  }

  /** Returns the type of a built-in resource. Throws IllegalArgumentException if it is unknown. */
  public static StructType of(ResourceType type) {
    StructType struct = forKind(type.group(), type.version(), type.kind());
    if (struct == null) {
      throw new IllegalArgumentException("no schema for " + type.apiVersion() + " " + type.kind());
    }
    return struct;
  }

  /** Returns a type by its package and Go name, such as {@code core/v1} and {@code PodSpec}. */
  public static StructType struct(String home, String name) {
    StructType type = find(home, name);
    if (type == null) {
      throw new IllegalArgumentException("no type " + name + " in " + home);
    }
    return type;
  }

  /** Returns a group version's types by name, in table order, or an empty map if it is unknown. */
  public static Map<String, StructType> all(String home) {
    return LOADED.computeIfAbsent(home, TypeTableParser::read);
  }

  /** Returns the package name for a group's types, which is usually its first DNS label. */
  public static String home(String group) {
    String override = PACKAGE_OVERRIDES.get(group);
    if (override != null) {
      return override;
    }
    int dot = group.indexOf('.');
    return dot < 0 ? group : group.substring(0, dot);
  }

  private static @Nullable StructType find(String home, String name) {
    return all(home).get(name);
  }
}
