package kontiki.orchestrator.api.openapi;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.openapi.OpenApiOperation.Parameter;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Builds the OpenAPI documents of the served resources: one v3 document per group version, and a
 * single v2 document. Pure functions of a catalog. The documents are large, so callers should cache
 * the bytes.
 */
public final class OpenApi {
  private OpenApi() {}

  /**
   * Builds {@code /openapi/v3}, the index of the documents.
   *
   * @param hash returns a hash for a group version that changes whenever its document does
   */
  public static JsonObject index(ResourceCatalog catalog, Function<GroupVersion, String> hash) {
    JsonObject paths = new JsonObject();
    for (String group : catalog.groups()) {
      for (String version : catalog.versions(group)) {
        GroupVersion one = new GroupVersion(group, version);
        String path = one.path().substring(1);
        paths.append(
            path,
            JsonObject.of("serverRelativeURL", "/openapi/v3/" + path + "?hash=" + hash.apply(one)));
      }
    }
    return JsonObject.of("paths", paths);
  }

  /** Returns the hash under which clients cache a document. */
  public static String hash(byte[] document) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-512").digest(document);
      return HexFormat.of().formatHex(digest).toUpperCase(Locale.ROOT);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("SHA-512 is not available", impossible);
    }
  }

  /** Returns a hash of the resources of a group version, without building its document. */
  public static String hash(ResourceCatalog catalog, GroupVersion version, String release) {
    String content = release + catalog.resources(version.group(), version.version());
    return hash(content.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Builds {@code /openapi/v3/apis/GROUP/VERSION}, the document for one group version.
   *
   * @param release the served Kubernetes version, such as {@code v1.36.0}
   */
  public static JsonObject v3(ResourceCatalog catalog, GroupVersion version, String release) {
    OpenApiSchemaBuilder schemas = new OpenApiSchemaBuilder(catalog, true);
    List<OpenApiOperation> operations =
        OpenApiOperationBuilder.of(catalog, version.group(), version.version(), schemas);
    JsonObject paths = new JsonObject();
    for (OpenApiOperation operation : operations) {
      paths
          .ensureObject(operation.path())
          .put(
              operation.method(),
              v3(operation, OpenApiOperationBuilder.tag(version.group(), version.version())));
    }
    addPathParameters(paths, true);
    return new JsonObject()
        .put("openapi", "3.0.0")
        .put("info", JsonObject.of("title", "Kubernetes", "version", release))
        .put("paths", paths)
        .put(
            "components",
            JsonObject.of(
                "schemas",
                schemas.all(),
                "securitySchemes",
                JsonObject.of("BearerToken", bearer())));
  }

  private static JsonObject bearer() {
    return new JsonObject()
        .put("type", "apiKey")
        .put("description", "Bearer Token authentication")
        .put("name", "authorization")
        .put("in", "header");
  }

  private static JsonObject v3(OpenApiOperation operation, String tag) {
    JsonObject document = baseOperation(operation, tag);
    JsonArray parameters = new JsonArray();
    for (Parameter parameter : operation.parameters()) {
      parameters.append(
          new JsonObject()
              .put("name", parameter.name())
              .put("in", "query")
              .put("description", parameter.description())
              .put("schema", JsonObject.of("type", parameter.type(), "uniqueItems", true)));
    }
    document.put("parameters", parameters);
    JsonObject body = operation.body();
    if (body != null) {
      JsonObject content = new JsonObject();
      for (String media : operation.consumes()) {
        content.put(media, JsonObject.of("schema", body));
      }
      document.put(
          "requestBody",
          operation.method().equals("delete")
              ? JsonObject.of("content", content)
              : JsonObject.of("content", content, "required", true));
    }
    JsonObject responses = new JsonObject();
    for (String media :
        operation.response() == null ? List.of("*/*") : OpenApiOperationBuilder.MEDIA_TYPES) {
      JsonObject response = operation.response();
      responses.put(
          media,
          JsonObject.of("schema", response == null ? JsonObject.of("type", "string") : response));
    }
    document.put(
        "responses",
        new JsonObject()
            .put("200", JsonObject.of("description", "OK", "content", responses))
            .put("401", JsonObject.of("description", "Unauthorized")));
    return addExtensions(document, operation);
  }

  private static JsonObject baseOperation(OpenApiOperation operation, String tag) {
    return new JsonObject()
        .put("tags", List.of(tag))
        .put("description", operation.description())
        .put("operationId", operation.id());
  }

  private static JsonObject addExtensions(JsonObject document, OpenApiOperation operation) {
    return document
        .put("x-kubernetes-action", operation.action())
        .put("x-kubernetes-group-version-kind", operation.kind());
  }

  /** Adds the path parameters: namespace, name and the path of a proxy request. */
  private static void addPathParameters(JsonObject paths, boolean v3) {
    for (String path : paths.keys()) {
      JsonArray parameters = new JsonArray();
      for (String name : new String[] {"namespace", "name", "path"}) {
        if (path.contains("{" + name + "}")) {
          JsonObject parameter =
              JsonObject.of(
                  "name", name, "in", "path", "description", "the " + name, "required", true);
          if (v3) {
            parameter.put("schema", JsonObject.of("type", "string", "uniqueItems", true));
          } else {
            parameter.put("type", "string").put("uniqueItems", true);
          }
          parameters.append(parameter);
        }
      }
      if (!parameters.isEmpty()) {
        paths.ensureObject(path).put("parameters", parameters);
      }
    }
  }

  /** Builds {@code /openapi/v2}, a single document for all resources in the catalog. */
  public static JsonObject v2(ResourceCatalog catalog, String release) {
    OpenApiSchemaBuilder schemas = new OpenApiSchemaBuilder(catalog, false);
    JsonObject shared = new JsonObject();
    JsonObject paths = new JsonObject();
    for (String group : catalog.groups()) {
      for (String version : catalog.versions(group)) {
        for (OpenApiOperation operation :
            OpenApiOperationBuilder.of(catalog, group, version, schemas)) {
          paths
              .ensureObject(operation.path())
              .put(
                  operation.method(),
                  v2(operation, OpenApiOperationBuilder.tag(group, version), shared));
        }
      }
    }
    addPathParameters(paths, false);
    return new JsonObject()
        .put("swagger", "2.0")
        .put("info", JsonObject.of("title", "Kubernetes", "version", release))
        .put("paths", paths)
        .put("definitions", schemas.all())
        .put("parameters", shared)
        .put("securityDefinitions", JsonObject.of("BearerToken", bearer()))
        .put("security", List.of(JsonObject.of("BearerToken", List.of())));
  }

  /**
   * @param shared receives the parameters that the operation refers to by name. Those that kubectl
   *     looks for, such as fieldValidation, are not among them, because it follows no references.
   */
  private static JsonObject v2(OpenApiOperation operation, String tag, JsonObject shared) {
    JsonObject document = baseOperation(operation, tag);
    document.put(
        "consumes", operation.method().equals("patch") ? operation.consumes() : List.of("*/*"));
    document.put(
        "produces",
        operation.response() == null ? List.of("*/*") : OpenApiOperationBuilder.MEDIA_TYPES);
    document.put("schemes", List.of("https"));
    List<JsonObject> parameters = new ArrayList<>();
    JsonObject body = operation.body();
    if (body != null) {
      JsonObject parameter = JsonObject.of("name", "body", "in", "body");
      if (!operation.method().equals("delete")) {
        parameter.put("required", true);
      }
      parameters.add(parameter.put("schema", body));
    }
    for (Parameter parameter : operation.parameters()) {
      JsonObject definition =
          new JsonObject()
              .put("name", parameter.name())
              .put("in", "query")
              .put("description", parameter.description())
              .put("type", parameter.type())
              .put("uniqueItems", true);
      if (OpenApiOperationBuilder.isShared(parameter)) {
        shared.put(parameter.name(), definition);
        parameters.add(JsonObject.of("$ref", "#/parameters/" + parameter.name()));
      } else {
        parameters.add(definition);
      }
    }
    document.put("parameters", parameters);
    JsonObject response = operation.response();
    document.put(
        "responses",
        new JsonObject()
            .put(
                "200",
                new JsonObject()
                    .put("description", "OK")
                    .put("schema", response == null ? JsonObject.of("type", "string") : response))
            .put("401", JsonObject.of("description", "Unauthorized")));
    return addExtensions(document, operation);
  }
}
