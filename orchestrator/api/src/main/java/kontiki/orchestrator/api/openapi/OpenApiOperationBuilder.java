package kontiki.orchestrator.api.openapi;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.openapi.OpenApiOperation.Parameter;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Builds the OpenAPI operations for the resources of a group version. */
final class OpenApiOperationBuilder {
  private static final List<Parameter> PRETTY =
      List.of(new Parameter("pretty", "string", "If 'true', then the output is pretty printed."));
  private static final List<Parameter> WRITE =
      List.of(
          new Parameter(
              "dryRun", "string", "'All' processes the request without persisting anything."),
          new Parameter("fieldManager", "string", "The name of the actor that makes the change."),
          new Parameter(
              "fieldValidation",
              "string",
              "What to do with unknown or duplicate fields: Ignore, Warn or Strict."));
  private static final List<Parameter> FORCE =
      List.of(
          new Parameter(
              "force",
              "boolean",
              "Take ownership of conflicting fields from other managers. Only valid for apply"
                  + " patches."));
  private static final List<Parameter> LIST =
      List.of(
          new Parameter("allowWatchBookmarks", "boolean", "Request watch events of type BOOKMARK."),
          new Parameter(
              "continue", "string", "The continue token from the previous page of a list."),
          new Parameter(
              "fieldSelector",
              "string",
              "A selector to restrict the returned objects by their fields."),
          new Parameter(
              "labelSelector",
              "string",
              "A selector to restrict the returned objects by their labels."),
          new Parameter(
              "limit", "integer", "The maximum number of objects to return in one response."),
          new Parameter(
              "resourceVersion",
              "string",
              "Constrains the resource versions that the request may be served from."),
          new Parameter(
              "resourceVersionMatch",
              "string",
              "Determines how resourceVersion is applied to a list call."),
          new Parameter(
              "sendInitialEvents",
              "boolean",
              "Start a watch with synthetic events for the existing objects."),
          new Parameter(
              "timeoutSeconds", "integer", "Timeout for the list or watch call, in seconds."),
          new Parameter("watch", "boolean", "Watch for changes instead of listing."));
  private static final List<Parameter> DELETE =
      List.of(
          new Parameter(
              "dryRun", "string", "'All' processes the request without persisting anything."),
          new Parameter(
              "gracePeriodSeconds",
              "integer",
              "The duration in seconds before the object is deleted."),
          new Parameter(
              "orphanDependents", "boolean", "Deprecated: use propagationPolicy instead."),
          new Parameter("propagationPolicy", "string", "Orphan, Background or Foreground."));

  static final List<String> MEDIA_TYPES =
      List.of("application/json", "application/yaml", "application/vnd.kubernetes.protobuf");
  private static final List<String> PATCHES =
      List.of(
          "application/json-patch+json",
          "application/merge-patch+json",
          "application/strategic-merge-patch+json",
          "application/apply-patch+yaml");

  /** Omitting strategic merge patch signals to kubectl that custom resources do not support it. */
  private static final List<String> CUSTOM_PATCHES =
      List.of(
          "application/json-patch+json",
          "application/merge-patch+json",
          "application/apply-patch+yaml");

  private final ResourceCatalog catalog;
  private final OpenApiSchemaBuilder schemas;
  private final List<OpenApiOperation> operations = new ArrayList<>();

  private OpenApiOperationBuilder(ResourceCatalog catalog, OpenApiSchemaBuilder schemas) {
    this.catalog = catalog;
    this.schemas = schemas;
  }

  static List<OpenApiOperation> of(
      ResourceCatalog catalog, String group, String version, OpenApiSchemaBuilder schemas) {
    OpenApiOperationBuilder all = new OpenApiOperationBuilder(catalog, schemas);
    for (ResourceType type : all.catalog.resources(group, version)) {
      all.addResource(type);
    }
    return all.operations;
  }

  private void addResource(ResourceType type) {
    JsonObject object = schemas.object(type);
    JsonObject list = schemas.list(type);
    String collection = type.path("{namespace}");
    String item = collection + "/{name}";
    if (type.allows("list")) {
      add(type, collection, "get", "list", "list", LIST, null, list);
      if (type.namespaced()) {
        add(type, type.path(null), "get", "list", "listAll", LIST, null, list);
      }
    }
    if (type.allows("create")) {
      add(type, collection, "post", "post", "create", WRITE, object, object);
    }
    JsonObject status = schemas.reference(BuiltinSchemas.struct("meta/v1", "Status"));
    JsonObject options = schemas.reference(BuiltinSchemas.struct("meta/v1", "DeleteOptions"));
    if (type.allows("deletecollection")) {
      List<Parameter> both = union(DELETE, LIST);
      add(
          type,
          collection,
          "delete",
          "deletecollection",
          "deleteCollection",
          both,
          options,
          status);
    }
    addItemOperations(type, item, object);
    if (type.allows("delete")) {
      add(type, item, "delete", "delete", "delete", DELETE, options, status);
    }
    if (type.builtin() && type.allows("watch")) {
      addWatchPaths(type, collection);
    }
    for (Subresource subresource : type.subresources()) {
      String path = item + "/" + subresource.name();
      String suffix = capitalize(subresource.name());
      addSubresource(type, subresource, path, suffix);
      if (subresource.name().equals("proxy")) {
        addSubresource(type, subresource, path + "/{path}", suffix + "WithPath");
      }
    }
  }

  /** Adds the deprecated paths that have {@code watch} after the version. */
  private void addWatchPaths(ResourceType type, String collection) {
    addWatch(type, collection, "watchlist", "List");
    addWatch(type, collection + "/{name}", "watch", "");
    if (type.namespaced()) {
      addWatch(type, type.path(null), "watchlist", "ListForAllNamespaces");
    }
  }

  private void addWatch(ResourceType type, String path, String action, String suffix) {
    String version = new GroupVersion(type.group(), type.version()).path();
    operations.add(
        new OpenApiOperation(
            version + "/watch" + path.substring(version.length()),
            "get",
            id("watch", type, suffix),
            action,
            "watch objects of kind %s. Deprecated: use the 'watch' parameter of a list."
                .formatted(type.kind()),
            kind(type.group(), type.version(), type.kind()),
            union(LIST, PRETTY),
            MEDIA_TYPES,
            null,
            schemas.reference(BuiltinSchemas.struct("meta/v1", "WatchEvent"))));
  }

  /** Returns whether a parameter has the same definition in every operation that takes it. */
  static boolean isShared(Parameter parameter) {
    return LIST.contains(parameter) || PRETTY.contains(parameter);
  }

  private void addItemOperations(ResourceType type, String path, JsonObject object) {
    JsonObject patch = schemas.reference(OpenApiTypeNames.PATCH);
    if (type.allows("get")) {
      add(type, path, "get", "get", "read", List.of(), null, object);
    }
    if (type.allows("update")) {
      add(type, path, "put", "put", "replace", WRITE, object, object);
    }
    if (type.allows("patch")) {
      add(type, path, "patch", "patch", "patch", union(WRITE, FORCE), patch, object);
    }
  }

  private void addSubresource(
      ResourceType type, Subresource subresource, String path, String suffix) {
    JsonObject object = subresourceSchema(type, subresource);
    boolean connects = object == null;
    JsonObject kind = kind(subresource.group(), subresource.version(), subresource.kind());
    List<String> verbs = new ArrayList<>(subresource.verbs());
    if (subresource.name().equals("proxy")) {
      verbs.addAll(List.of("head", "options"));
    }
    for (String verb : verbs) {
      String method =
          switch (verb) {
            case "create" -> "post";
            case "update" -> "put";
            default -> verb;
          };
      boolean writes = !method.equals("get") && !method.equals("delete");
      List<Parameter> parameters =
          connects || !writes ? List.of() : method.equals("patch") ? union(WRITE, FORCE) : WRITE;
      JsonObject body =
          !writes || connects
              ? null
              : method.equals("patch") ? schemas.reference(OpenApiTypeNames.PATCH) : object;
      String prefix =
          connects
              ? "connect" + capitalize(method)
              : switch (method) {
                case "get" -> "read";
                case "post" -> "create";
                case "put" -> "replace";
                default -> method;
              };
      operations.add(
          new OpenApiOperation(
              path,
              method,
              id(prefix, type, suffix),
              connects ? "connect" : method,
              "%s %s of the specified %s".formatted(method, subresource.name(), type.kind()),
              kind,
              union(parameters, PRETTY),
              consumes(type, method),
              body,
              subresource.name().equals("log") ? null : object));
    }
  }

  /** Returns a reference to the schema of a subresource, or null for a connect subresource. */
  private @Nullable JsonObject subresourceSchema(ResourceType type, Subresource subresource) {
    if (!type.builtin() && subresource.kind().equals(type.kind())) {
      return schemas.object(type);
    }
    StructType struct =
        BuiltinSchemas.forKind(subresource.group(), subresource.version(), subresource.kind());
    return struct == null || subresource.kind().endsWith("Options")
        ? null
        : schemas.reference(struct);
  }

  private void add(
      ResourceType type,
      String path,
      String method,
      String action,
      String prefix,
      List<Parameter> parameters,
      @Nullable JsonObject body,
      @Nullable JsonObject response) {
    boolean all = prefix.equals("listAll");
    operations.add(
        new OpenApiOperation(
            path,
            method,
            all ? id("list", type, "ForAllNamespaces") : id(prefix, type, ""),
            action,
            "%s objects of kind %s".formatted(action, type.kind()),
            kind(type.group(), type.version(), type.kind()),
            union(parameters, PRETTY),
            consumes(type, method),
            body,
            response));
  }

  private static List<String> consumes(ResourceType type, String method) {
    if (!method.equals("patch")) {
      return MEDIA_TYPES;
    }
    return type.builtin() ? PATCHES : CUSTOM_PATCHES;
  }

  private static List<Parameter> union(List<Parameter> some, List<Parameter> others) {
    List<Parameter> all = new ArrayList<>(some);
    for (Parameter other : others) {
      if (all.stream().noneMatch(one -> one.name().equals(other.name()))) {
        all.add(other);
      }
    }
    return all;
  }

  private static JsonObject kind(String group, String version, String kind) {
    return JsonObject.of("group", group, "kind", kind, "version", version);
  }

  /** Builds an operationId in upstream's format: {@code createCoreV1NamespacedPodBinding}. */
  private static String id(String prefix, ResourceType type, String suffix) {
    boolean allNamespaces = suffix.endsWith("ForAllNamespaces");
    return prefix
        + groupName(type.group())
        + capitalize(type.version())
        + (type.namespaced() && !allNamespaces ? "Namespaced" : "")
        + type.kind()
        + suffix;
  }

  private static String groupName(String group) {
    if (group.isEmpty()) {
      return "Core";
    }
    StringBuilder name = new StringBuilder();
    for (String part : group.replaceFirst("\\.k8s\\.io$", "").split("\\.")) {
      name.append(capitalize(part));
    }
    return name.toString();
  }

  private static String capitalize(String word) {
    return word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
  }

  /** Returns the tag for the operations of a group version: {@code core_v1}, {@code apps_v1}. */
  static String tag(String group, String version) {
    String name = groupName(group);
    return name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1) + "_" + version;
  }
}
