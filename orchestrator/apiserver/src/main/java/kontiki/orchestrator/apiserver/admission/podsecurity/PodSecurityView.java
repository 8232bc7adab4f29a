package kontiki.orchestrator.apiserver.admission.podsecurity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A read-only view of a pod or pod template for the Pod Security checks, with methods to format
 * violation messages. Pure.
 */
record PodSecurityView(JsonObject metadata, JsonObject spec) {

  static JsonObject securityContext(JsonObject podOrContainer) {
    return podOrContainer.objectOrEmpty("securityContext");
  }

  /** Returns all containers, in the order in which messages list them. */
  List<JsonObject> containers() {
    List<JsonObject> all = new ArrayList<>(spec.objects("initContainers"));
    all.addAll(spec.objects("containers"));
    all.addAll(spec.objects("ephemeralContainers"));
    return all;
  }

  boolean isWindows() {
    return spec.objectOrEmpty("os").string("name", "").equals("windows");
  }

  /** Returns whether the pod runs in its own user namespace. */
  boolean usesUserNamespace() {
    return Boolean.FALSE.equals(spec.get("hostUsers"));
  }

  /** Returns the names of the containers that match a predicate. */
  List<String> containerNames(Predicate<JsonObject> container) {
    return containers().stream().filter(container).map(each -> each.string("name", "")).toList();
  }

  /**
   * Describes whose security context matches a predicate, such as {@code pod and container "a"}.
   * Returns an empty string if none does.
   */
  String setters(Predicate<JsonObject> context) {
    List<String> setters = new ArrayList<>();
    if (context.test(securityContext(spec))) {
      setters.add("pod");
    }
    List<String> names = containerNames(container -> context.test(securityContext(container)));
    if (!names.isEmpty()) {
      setters.add(named("container", names));
    }
    return String.join(" and ", setters);
  }

  /** Extracts sorted values from the security contexts of the pod and its containers. */
  Set<String> values(Function<JsonObject, ? extends Collection<String>> ofContext) {
    Set<String> values = new TreeSet<>(ofContext.apply(securityContext(spec)));
    containers().forEach(container -> values.addAll(ofContext.apply(securityContext(container))));
    return values;
  }

  /** Returns {@code container "a"} or {@code containers "a", "b"}. */
  static String named(String kind, Collection<String> names) {
    return plural(kind, names) + " " + quoted(names);
  }

  static String plural(String word, Collection<?> items) {
    return items.size() == 1 ? word : word + "s";
  }

  /** Returns {@code uses} for one subject and {@code use} for several. */
  static String uses(Collection<?> subjects) {
    return subjects.size() == 1 ? "uses" : "use";
  }

  static String quoted(Collection<String> values) {
    return "\"" + String.join("\", \"", values) + "\"";
  }
}
