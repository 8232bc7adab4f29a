package kontiki.chaos.kubernetes;

import java.util.Arrays;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** The kinds of objects that the clients of a run create or watch. */
enum ChaosObjectKind {
  CONFIG_MAP("configmaps", "/api/v1", "ConfigMap"),
  LEASE("leases", "/apis/coordination.k8s.io/v1", "Lease"),
  POD("pods", "/api/v1", "Pod");

  /** The annotation that holds the value that a client wrote. */
  static final String VALUE_ANNOTATION = "value";

  private final String resource;
  private final String root;
  private final String kind;

  ChaosObjectKind(String resource, String root, String kind) {
    this.resource = resource;
    this.root = root;
    this.kind = kind;
  }

  /** Returns the resource name used in URL paths and history keys. */
  String resource() {
    return resource;
  }

  static ChaosObjectKind of(String key) {
    String resource = key.split("/", 2)[0];
    return Arrays.stream(values())
        .filter(kind -> kind.resource.equals(resource))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown resource " + resource));
  }

  String path(String namespace) {
    return root + "/namespaces/" + namespace + "/" + resource;
  }

  /** Builds a complete object. A non-zero version makes it an update of exactly that version. */
  JsonObject object(String name, String value, long version) {
    var metadata =
        JsonObject.of("name", name, "annotations", JsonObject.of(VALUE_ANNOTATION, value));
    if (version > 0) {
      metadata.put("resourceVersion", Long.toString(version));
    }
    return JsonObject.of(
        "apiVersion", root.substring(root.indexOf('/', 1) + 1), "kind", kind, "metadata", metadata);
  }

  /** Returns the value that a client of the run wrote to an object, or else an empty string. */
  static String value(JsonObject object) {
    return object.stringOrEmpty("metadata", "annotations", VALUE_ANNOTATION);
  }

  static long version(@Nullable JsonObject object) {
    String version = object == null ? null : object.stringAt("metadata", "resourceVersion");
    if (version == null || !version.matches("\\d{1,18}")) {
      throw new IllegalArgumentException("the response has no resource version");
    }
    return Long.parseLong(version);
  }
}
