package kontiki.node.host.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The flags that the user has added to this host's components. Immutable.
 *
 * @param byRole flags such as {@code audit-log-path=/var/log/audit.log}, without leading dashes,
 *     keyed by the component's command name
 */
public record ComponentArguments(Map<String, List<String>> byRole) {
  public static final ComponentArguments NONE = new ComponentArguments(Map.of());

  public ComponentArguments {
    SortedMap<String, List<String>> copy = new TreeMap<>();
    byRole.forEach((role, flags) -> {
      if (!flags.isEmpty()) {
        copy.put(role, List.copyOf(flags));
      }
    });
    byRole = Collections.unmodifiableSortedMap(copy);
  }

  public List<String> of(String role) {
    return byRole.getOrDefault(role, List.of());
  }

  /**
   * Returns the name in {@code name=value}, {@code --name=value}, {@code name} or {@code name-}.
   */
  public static String name(String flag) {
    return flag.split("=", 2)[0].replaceAll("^-+|-$", "");
  }

  /** Returns whether the flag has the form {@code name-}, which removes it. */
  public static boolean isRemoval(String flag) {
    return !flag.contains("=") && flag.endsWith("-");
  }

  /** Returns a copy in which each given flag replaces all earlier flags with the same name. */
  public ComponentArguments with(String role, List<String> given) {
    List<String> names = given.stream().map(ComponentArguments::name).toList();
    List<String> flags = new ArrayList<>(of(role));
    flags.removeIf(flag -> names.contains(name(flag)));
    given.stream()
        .filter(flag -> !isRemoval(flag))
        .forEach(flag -> flags.add(flag.replaceFirst("^-+", "")));
    // Sorted, so that giving the same flags again is not a change.
    flags.sort(Comparator.comparing(ComponentArguments::name));
    Map<String, List<String>> changed = new TreeMap<>(byRole);
    changed.put(role, flags);
    return new ComponentArguments(changed);
  }

  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    byRole.forEach((role, flags) -> json.put(role, JsonArray.copyOf(flags)));
    return json;
  }

  public static ComponentArguments of(JsonObject json) {
    Map<String, List<String>> byRole = new TreeMap<>();
    json.forEach((role, _) -> byRole.put(role, json.strings(role)));
    return new ComponentArguments(byRole);
  }
}
