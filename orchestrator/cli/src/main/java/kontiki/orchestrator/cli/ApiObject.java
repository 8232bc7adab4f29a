package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** An object as read from the server, with its resource. */
record ApiObject(Discovery.Resource resource, JsonObject json) {

  /** Reads one object of the session's namespace. */
  static ApiObject get(Session session, Discovery.Resource resource, String name) {
    return new ApiObject(resource, session.get(resource.path(session.namespace(), name)));
  }

  /** Lists the objects that match a label selector; an empty namespace means all namespaces. */
  static List<ApiObject> list(
      Session session, Discovery.Resource resource, String namespace, @Nullable String selector) {
    String query = selector == null ? "" : "?labelSelector=" + Session.escaped(selector);
    return session.get(resource.path(namespace) + query).objects("items").stream()
        .map(item -> new ApiObject(resource, resource.typed(item)))
        .toList();
  }

  /** Reads what {@code TYPE [NAME...]} or {@code TYPE/NAME...} refers to. */
  static List<ApiObject> find(Session session, List<String> words, @Nullable String selector) {
    List<ApiObject> found = new ArrayList<>();
    for (Target target : Target.parse(session.discovery(), words)) {
      if (target.name().isEmpty()) {
        found.addAll(list(session, target.resource(), session.namespace(), selector));
      } else if (selector == null) {
        found.add(get(session, target.resource(), target.name().get()));
      } else {
        throw new IllegalArgumentException("name cannot be provided when a selector is specified");
      }
    }
    return found;
  }

  String kind() {
    return resource.kind();
  }

  String name() {
    return Documents.name(json);
  }

  /** Empty for a cluster-scoped object. */
  String namespace() {
    return string("metadata", "namespace");
  }

  String path() {
    return resource.path(namespace(), name());
  }

  /** False for a later object of the same name. */
  boolean hasSameUid(ApiObject other) {
    return string("metadata", "uid").equals(other.string("metadata", "uid"));
  }

  /** A string field; empty if it is not set. */
  String string(String... path) {
    return Objects.requireNonNullElse(json.stringAt(path), "");
  }

  /** An integer field; 0 if it is not set. */
  long number(String... path) {
    return Objects.requireNonNullElse(json.integerAt(path), 0L);
  }

  /** An object field; empty if it is not set. */
  JsonObject object(String... path) {
    return Objects.requireNonNullElseGet(json.objectAt(path), JsonObject::new);
  }

  /** The status condition of a type, ignoring case; empty if there is none. */
  JsonObject condition(String type) {
    return object("status").objects("conditions").stream()
        .filter(condition -> type.equalsIgnoreCase(condition.string("type")))
        .findFirst()
        .orElseGet(JsonObject::new);
  }

  /**
   * The label selector of a workload or Service, as the value of {@code -l}.
   *
   * @throws IllegalArgumentException when the object selects no pods
   */
  String selector() {
    JsonObject selector = object("spec", "selector");
    boolean plain = kind().equals("Service") || kind().equals("ReplicationController");
    List<String> terms = new ArrayList<>();
    (plain ? selector : object("spec", "selector", "matchLabels"))
        .forEach((key, value) -> terms.add(key + "=" + value));
    for (JsonObject term : selector.objects("matchExpressions")) {
      String key = term.string("key", "");
      String values = "(" + String.join(",", term.strings("values")) + ")";
      terms.add(
          switch (term.string("operator", "")) {
            case "In" -> key + " in " + values;
            case "NotIn" -> key + " notin " + values;
            case "DoesNotExist" -> "!" + key;
            default -> key;
          });
    }
    if (terms.isEmpty()) {
      throw new IllegalArgumentException(ObjectPrinter.name(json) + " has no pod selector");
    }
    return String.join(",", terms);
  }
}
