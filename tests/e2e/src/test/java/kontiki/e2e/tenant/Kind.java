package kontiki.e2e.tenant;

import static kontiki.e2e.fixture.Documents.JSON;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.e2e.fixture.ApiProxy;
import kontiki.e2e.fixture.Documents;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A namespaced kind, with the schemas that the API server publishes for it.
 *
 * @param path the collection in the tenant's namespace
 * @param base a small valid object without a name
 */
public record Kind(String name, String path, ObjectNode base, JsonNode root, JsonNode schemas) {
  private static final Set<String> SERVER_FIELDS =
      Set.of("status", "managedFields", "namespace", "resourceVersion", "apiVersion");

  /** Returns the kinds that the user may create in the namespace. */
  public static List<Kind> creatable(ApiProxy user, String namespace) {
    List<String> versions = new ArrayList<>(List.of("/api/v1"));
    for (JsonNode group : user.get("/apis").json().path("groups")) {
      versions.add("/apis/" + group.at("/preferredVersion/groupVersion").asString());
    }
    JsonNode bases = Documents.yaml(Documents.resource("tenant/objects.yaml"));
    List<Kind> kinds = new ArrayList<>();
    for (String version : versions) {
      JsonNode list = user.get(version).json();
      for (JsonNode resource : list.path("resources")) {
        String name = resource.path("kind").asString();
        String plural = resource.path("name").asString();
        String path = version + "/namespaces/" + namespace + "/" + plural;
        String apiVersion = list.path("groupVersion").asString();
        JsonNode known =
            bases.path(bases.has(apiVersion + "/" + name) ? apiVersion + "/" + name : name);
        ObjectNode base = known.isObject() ? known.asObject().deepCopy() : JSON.createObjectNode();
        base.put("kind", name).put("apiVersion", apiVersion);
        if (resource.path("namespaced").asBoolean()
            && !plural.contains("/")
            && resource.path("verbs").toString().contains("\"list\"")
            && !Set.of(403, 405).contains(user.send("POST", path + "?dryRun=All", base).code())) {
          JsonNode schemas = user.get("/openapi/v3" + version).json().at("/components/schemas");
          kinds.add(new Kind(name, path, base, schemaOf(name, schemas), schemas));
        }
      }
    }
    return kinds;
  }

  private static JsonNode schemaOf(String kind, JsonNode schemas) {
    return schemas
        .valueStream()
        .filter(schema ->
            schema.at("/x-kubernetes-group-version-kind/0/kind").asString("").equals(kind))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the names of a schema's fields that a user sets. */
  List<String> fields(JsonNode schema) {
    return schema.path("properties").propertyNames().stream()
        .filter(
            field -> !SERVER_FIELDS.contains(field) && !(schema == root && field.equals("kind")))
        .toList();
  }

  /** Follows references. */
  JsonNode resolve(JsonNode schema) {
    String reference =
        (schema.has("allOf") ? schema.at("/allOf/0") : schema).path("$ref").asString("");
    return reference.isEmpty()
        ? schema
        : schemas.path(reference.substring(reference.lastIndexOf('/') + 1));
  }

  @Override
  public String toString() {
    return name;
  }
}
