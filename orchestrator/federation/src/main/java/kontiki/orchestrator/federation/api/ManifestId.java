package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.annotation;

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
    String apiVersion = manifest.stringOrEmpty("apiVersion");
    return new ManifestId(
        apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/'))),
        manifest.stringOrEmpty("kind"),
        ObjectFields.namespace(manifest),
        ObjectFields.name(manifest));
  }

  /** Reads a resource identifier of the Work API. */
  public static ManifestId ofIdentifier(JsonObject identifier) {
    return new ManifestId(
        identifier.stringOrEmpty("group"),
        identifier.stringOrEmpty("kind"),
        identifier.stringOrEmpty("namespace"),
        identifier.stringOrEmpty("name"));
  }

  /** Returns whether an object is never deleted: it holds data or other objects, or opts out. */
  public static boolean isRetained(JsonObject object) {
    ManifestId id = of(object);
    return RETAINED_KINDS.contains(id.group + "/" + id.kind)
        || annotation(object, FederationNames.KEEP_ANNOTATION).equals("true")
        || annotation(object, "helm.sh/resource-policy").equals("keep");
  }

  public boolean is(ApiKind other) {
    return group.equals(other.resource().group()) && kind.equals(other.resource().kind());
  }

  @Override
  public String toString() {
    return kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
  }
}
