package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.annotation;
import static kontiki.orchestrator.federation.api.ObjectFields.text;

import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;

/** Identifies an object regardless of its API version. */
public record ManifestId(String group, String kind, String namespace, String name) {
  private static final Set<String> RETAINED_KINDS =
      Set.of(
          "/Namespace",
          "/PersistentVolume",
          "/PersistentVolumeClaim",
          "apiextensions.k8s.io/CustomResourceDefinition");

  public static ManifestId of(JsonObject manifest) {
    String apiVersion = text(manifest, "apiVersion");
    return new ManifestId(
        apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/'))),
        text(manifest, "kind"),
        ObjectFields.namespace(manifest),
        ObjectFields.name(manifest));
  }

  /** Reads a resource identifier of the Work API. */
  public static ManifestId ofIdentifier(JsonObject identifier) {
    return new ManifestId(
        text(identifier, "group"),
        text(identifier, "kind"),
        text(identifier, "namespace"),
        text(identifier, "name"));
  }

  /** Returns whether an object is never deleted: it holds data or other objects, or opts out. */
  public static boolean isRetained(JsonObject object) {
    ManifestId id = of(object);
    return RETAINED_KINDS.contains(id.group + "/" + id.kind)
        || annotation(object, FederationNames.KEEP_ANNOTATION).equals("true");
  }

  public boolean is(ApiKind other) {
    return group.equals(other.resource().group()) && kind.equals(other.resource().kind());
  }

  @Override
  public String toString() {
    return kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
  }
}
