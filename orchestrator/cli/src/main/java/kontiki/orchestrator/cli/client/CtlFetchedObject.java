package kontiki.orchestrator.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import org.jspecify.annotations.Nullable;

/** An object as read from the server, with its resource. */
public record CtlFetchedObject(ResourceDiscovery.Resource resource, JsonObject json) {

  /** Gets one object in the session's namespace. */
  public static CtlFetchedObject get(
      CtlApiConnection session, ResourceDiscovery.Resource resource, String name) {
    return get(session, resource, session.namespace(), name);
  }

  /** If the object does not exist, the error names the namespace, and for a pod a workload. */
  public static CtlFetchedObject get(
      CtlApiConnection session,
      ResourceDiscovery.Resource resource,
      String namespace,
      String name) {
    try {
      return new CtlFetchedObject(resource, session.get(resource.path(namespace, name)));
    } catch (ApiException e) {
      if (!e.isNotFound() || !resource.namespaced()) {
        throw e;
      }
      String hint =
          Stream.of("deployment", "statefulset", "daemonset")
              .filter(type ->
                  resource.qualified().equals("pod") && exists(session, type, namespace, name))
              .findFirst()
              .map(type -> "; did you mean " + type + "/" + name + "?")
              .orElse("");
      throw new ApiException(
          e.code(), e.reason(), e.getMessage() + " in namespace " + namespace + hint);
    }
  }

  private static boolean exists(
      CtlApiConnection session, String type, String namespace, String name) {
    try {
      return session
          .find("/apis/apps/v1/namespaces/%s/%ss/%s".formatted(namespace, type, name))
          .isPresent();
    } catch (ApiException notReadable) {
      return false;
    }
  }

  /** Lists the objects that match a label selector; an empty namespace means all namespaces. */
  public static List<CtlFetchedObject> list(
      CtlApiConnection session,
      ResourceDiscovery.Resource resource,
      String namespace,
      @Nullable String selector) {
    String query = selector == null ? "" : "?labelSelector=" + ApiRequest.escape(selector);
    return PagedList.readAll(session, resource.path(namespace) + query, CtlApiConnection.JSON)
        .objects("items")
        .stream()
        .map(item -> new CtlFetchedObject(resource, resource.withTypeMeta(item)))
        .toList();
  }

  /** Gets the named object, or lists the objects of the type that match the label selector. */
  public static List<CtlFetchedObject> find(
      CtlApiConnection session,
      ResourceArgument target,
      String namespace,
      @Nullable String selector) {
    ResourceDiscovery.Resource resource = target.resource();
    return target.name().isEmpty()
        ? list(session, resource, namespace, selector)
        : List.of(
            new CtlFetchedObject(
                resource, session.get(resource.path(namespace, target.requireName()))));
  }

  public String kind() {
    return resource.kind();
  }

  public String name() {
    return ManifestReader.name(json);
  }

  /** Returns an empty string for a cluster-scoped object. */
  public String namespace() {
    return string("metadata", "namespace");
  }

  public String path() {
    return resource.path(namespace(), name());
  }

  /** Returns false if the object was deleted and recreated with the same name. */
  public boolean hasSameUid(CtlFetchedObject other) {
    return string("metadata", "uid").equals(other.string("metadata", "uid"));
  }

  /** Returns a string field, or an empty string if it is not set. */
  public String string(String... path) {
    return json.stringOrEmpty(path);
  }

  /** Returns an integer field, or 0 if it is not set. */
  public long number(String... path) {
    return Objects.requireNonNullElse(json.integerAt(path), 0L);
  }

  /** Returns an object field, or an empty object if it is not set. */
  public JsonObject object(String... path) {
    return json.objectOrEmpty(path);
  }

  /** Returns the status condition of a type, ignoring case, or an empty object. */
  public JsonObject condition(String type) {
    return object("status").objects("conditions").stream()
        .filter(condition -> type.equalsIgnoreCase(condition.string("type")))
        .findFirst()
        .orElseGet(JsonObject::new);
  }

  /**
   * Returns the label selector of a workload or Service, in the syntax of {@code -l}.
   *
   * @throws IllegalArgumentException if the object has no pod selector
   */
  public String selector() {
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
