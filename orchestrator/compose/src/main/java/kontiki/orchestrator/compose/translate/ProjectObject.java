package kontiki.orchestrator.compose.translate;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.ComposeMetadata;

/** An API object of a project, either as translated or as read from the cluster. */
public record ProjectObject(ObjectKind kind, JsonObject json) {
  public String name() {
    return text("metadata", "name");
  }

  public String namespace() {
    return text("metadata", "namespace");
  }

  public boolean isOneOff() {
    return !text("metadata", "labels", ObjectNames.ONE_OFF_LABEL).isEmpty();
  }

  /** Returns the project that this object connects its namespace to, or an empty string. */
  public String peer() {
    return ObjectNames.projectOfLabel(text("metadata", "labels", ObjectNames.PEER_LABEL));
  }

  /** Gives a Service more DNS names. */
  void setAliases(Collection<String> aliases) {
    if (!aliases.isEmpty()) {
      json.ensureObject("metadata")
          .ensureObject("annotations")
          .put(ComposeMetadata.ALIASES, String.join(",", aliases));
    }
  }

  /** Returns an entry for the {@code ownerReferences} of another object. */
  public static JsonObject ownerReference(String apiVersion, String kind, JsonObject owner) {
    return JsonObject.of(
        "apiVersion",
        apiVersion,
        "kind",
        kind,
        "name",
        owner.at("metadata", "name"),
        "uid",
        owner.at("metadata", "uid"));
  }

  /** Returns the service that the object belongs to, or an empty string for a PVC. */
  public String service() {
    return text("metadata", "labels", ObjectNames.SERVICE_LABEL);
  }

  /** Returns the kind and name, which identify the object in its project. */
  public String id() {
    return kind + " " + name();
  }

  /** Returns an empty string for a missing field. */
  public String text(String... path) {
    return Objects.toString(json.stringAt(path), "");
  }

  /** Returns 0 for a missing field. */
  public long number(String... path) {
    return Objects.requireNonNullElse(json.integerAt(path), 0L);
  }

  /** Returns an empty list for a missing field. */
  public List<JsonObject> objects(String... path) {
    return json.at(path) instanceof JsonArray items ? items.objects() : List.of();
  }

  public Optional<JsonObject> condition(String type, String status) {
    return objects("status", "conditions").stream()
        .filter(condition ->
            type.equals(condition.string("type")) && status.equals(condition.string("status")))
        .findFirst();
  }
}
