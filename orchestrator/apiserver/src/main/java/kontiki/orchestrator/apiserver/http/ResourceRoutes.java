package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.DeletionRules;
import kontiki.orchestrator.apiserver.registry.ListOptions;
import kontiki.orchestrator.apiserver.registry.ObjectDeleter;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ObjectPruningAndDefaulting;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ParallelWrites;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.registry.WriteOptions;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/** Serves the standard verbs for every resource. Thread-safe. */
public final class ResourceRoutes {
  /** The warnings for every request to a deprecated built-in resource. */
  private static final Map<String, String> DEPRECATED =
      Map.of(
          "endpoints",
          "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
          "componentstatuses",
          "v1 ComponentStatus is deprecated in v1.19+");

  private final ResourceRegistry registry;
  private final SubresourceHandlers subresources;
  private final ResponseWriter responses;
  private final TableConverter tables;
  private final RandomGenerator random;
  private final UnsafeDeleteRoute unsafeDelete;

  public ResourceRoutes(
      ResourceRegistry registry,
      SubresourceHandlers subresources,
      ResponseWriter responses,
      TableConverter tables,
      RandomGenerator random,
      Authorizer authorizer) {
    this.registry = registry;
    this.subresources = subresources;
    this.responses = responses;
    this.tables = tables;
    this.random = random;
    this.unsafeDelete = new UnsafeDeleteRoute(registry.deleter(), authorizer, responses);
  }

  void serve(ApiRequest request) throws IOException, InterruptedException {
    RequestInfo info = request.info();
    ResourceType type = registry.catalog().byPlural(info.group(), info.version(), info.resource());
    if (type == null) {
      throw ApiErrors.noSuchPath();
    }
    ResourceCall call = call(request, type);
    if (!info.subresource().isEmpty()) {
      subresource(request, call);
      return;
    }
    SubresourceHandlers.Handler virtual = subresources.find(type.groupResource(), "");
    if (virtual != null && type.allows(info.verb())) {
      ResponseFormat.requireFullObject(request);
      virtual.serve(request, call, null);
      return;
    }
    // The registry explains why a terminating CRD does not allow create.
    boolean createsCustom = type.custom() != null && info.verb().equals("create");
    if (!(type.allows(info.verb()) || createsCustom) || !registry.isStored(type)) {
      throw ApiErrors.methodNotAllowed();
    }
    switch (info.verb()) {
      case "get" -> get(request, call);
      case "list" -> list(request, call);
      case "watch" -> watch(request, call);
      case "create" -> create(request, call);
      case "update" -> update(request, call);
      case "patch" -> patch(request, call);
      case "delete" -> delete(request, call);
      case "deletecollection" -> deleteCollection(request, call);
      default -> throw ApiErrors.methodNotAllowed();
    }
  }

  private ResourceCall call(ApiRequest request, ResourceType type) {
    RequestInfo info = request.info();
    boolean acrossNamespaces = info.verb().equals("list") || info.verb().equals("watch");
    if (type.namespaced() && info.namespace().isEmpty() && !acrossNamespaces) {
      throw info.name().isEmpty() ? ApiErrors.methodNotAllowed() : ApiErrors.noSuchPath();
    }
    // The request was authorized for its namespace. The only cluster-scoped object in that scope is
    // the namespace itself.
    boolean ownNamespace =
        type.groupResource().equals("namespaces") && info.name().equals(info.namespace());
    if (!type.namespaced() && !info.namespace().isEmpty() && !ownNamespace) {
      throw ApiErrors.noSuchPath();
    }
    // It would be authorized for the name in the path but create the name in the body.
    if (info.verb().equals("create") && !info.name().isEmpty() && info.subresource().isEmpty()) {
      throw ApiErrors.methodNotAllowed();
    }
    checkRequest(request, acrossNamespaces);
    StoredResource resource = registry.resource(type);
    CustomVersion custom = type.custom();
    String deprecation =
        custom == null
            ? DEPRECATED.get(type.groupResource())
            : custom.deprecationWarning(type.apiVersion(), type.kind());
    if (deprecation != null) {
      request.warnings().add(deprecation);
    }
    return new ResourceCall(
        request.user(),
        resource,
        type,
        type.namespaced() ? info.namespace() : "",
        acrossNamespaces ? "" : info.name(),
        info.subresource(),
        info.isMutating() && !info.isLongRunning()
            ? RequestOptionsParser.writeOptions(request)
            : WriteOptions.INTERNAL,
        request.warnings());
  }

  /** Rejects a method, name or timeout that no resource accepts. */
  private static void checkRequest(ApiRequest request, boolean isCollectionRead) {
    RequestInfo info = request.info();
    boolean needsName = info.verb().equals("update") || info.verb().equals("patch");
    if ((needsName && info.name().isEmpty())
        || (request.method().equals("HEAD") && !info.subresource().equals("proxy"))) {
      throw ApiErrors.methodNotAllowed();
    }
    if (!isCollectionRead && info.name().contains("%")) {
      throw ApiErrors.badRequest(
          "Name parameter invalid: \"" + info.name() + "\": may not contain '%'");
    }
    String timeout = request.query().get("timeout");
    if (!timeout.isEmpty() && !info.isLongRunning() && GoDuration.parse(timeout) == null) {
      throw ApiErrors.badRequest(
          "invalid timeout specified in the request URL - time: invalid duration \""
              + timeout
              + "\"");
    }
  }

  private void subresource(ApiRequest request, ResourceCall call)
      throws IOException, InterruptedException {
    Subresource subresource = call.type().subresource(call.subresource());
    if (subresource == null) {
      throw ApiErrors.noSuchPath();
    }
    String verb = request.info().verb();
    SubresourceHandlers.Handler handler =
        subresources.find(call.type().groupResource(), call.subresource());
    if (handler != null) {
      handler.serve(request, call, subresource);
      return;
    }
    if (!subresource.allows(verb)) {
      throw ApiErrors.methodNotAllowed();
    }
    switch (verb) {
      case "get" -> get(request, call);
      case "update" -> update(request, call);
      case "patch" -> patch(request, call);
      default -> throw ApiErrors.methodNotAllowed();
    }
  }

  private void get(ApiRequest request, ResourceCall call) throws InterruptedException {
    ObjectReader reader = registry.reader();
    CachedObject cached = call.resource().cache().get(call.key());
    if (cached != null) {
      request.responseMemory().reserveObject(estimator(request, call).ofGet(cached));
    }
    responses.sendCached(
        request, call.type(), reader.get(call, request.query().get("resourceVersion")));
  }

  private void list(ApiRequest request, ResourceCall call)
      throws IOException, InterruptedException {
    Selection selection = Selection.of(request.query(), call);
    ObjectReader.ObjectList list =
        registry.reader().list(call, selection.options(request.query()), selection.filter());
    request.responseMemory().reserveList(estimator(request, call).ofList(list.items()));
    responses.sendList(request, call.type(), list);
  }

  private static ResponseMemoryEstimator estimator(ApiRequest request, ResourceCall call) {
    return new ResponseMemoryEstimator(call.type(), ResponseWriter.format(request, call.type()));
  }

  private void watch(ApiRequest request, ResourceCall call)
      throws IOException, InterruptedException {
    Selection selection = Selection.of(request.query(), call);
    // A watch that was authorized for one name returns only that object.
    String name = request.info().name();
    Predicate<CachedObject> filter =
        selection.filter().and(object -> name.isEmpty() || name.equals(object.name()));
    new ApiWatchRequestHandler(request, call, filter, tables, registry.reader()).run(random);
  }

  /** The selectors of a list, watch or deletecollection request. */
  private record Selection(LabelSelector labels, FieldSelector fields) {
    static Selection of(QueryParameters query, ResourceCall call) {
      LabelSelector labels = query.labelSelector();
      FieldSelector fields = query.fieldSelector();
      for (FieldSelector.Term term : fields.terms()) {
        if (!StoredResource.allowsField(call.type(), term.field())) {
          throw ApiErrors.badRequest("field label not supported: " + term.field());
        }
      }
      return new Selection(labels, StoredResource.storedFields(call.type(), fields));
    }

    Predicate<CachedObject> filter() {
      // An object's labels and fields are parsed lazily, so skip empty selectors.
      return object ->
          (labels.isEverything() || labels.matches(object.labels()))
              && (fields.isEverything() || fields.matches(field -> object.fields().get(field)));
    }

    ListOptions options(QueryParameters query) {
      Long limit = query.number("limit");
      // A list does not use timeoutSeconds, but it must still be a number.
      var _ = query.number("timeoutSeconds");
      if (query.has("sendInitialEvents")) {
        throw ApiErrors.invalidListOptions(
            FieldError.forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
      }
      return new ListOptions(
          !labels.isEverything() || !fields.isEverything(),
          Objects.requireNonNullElse(fields.required("metadata.name"), ""),
          limit == null ? 0 : Math.clamp(limit, 0, Integer.MAX_VALUE),
          query.get("continue"),
          query.get("resourceVersion"),
          query.get("resourceVersionMatch"));
    }
  }

  private void create(ApiRequest request, ResourceCall call) {
    RequestDecoder.Decoded decoded = RequestDecoder.readObject(request);
    JsonObject object = validateAndNormalize(call, decoded);
    JsonObject created = registry.writer().create(call, object);
    responses.sendObject(request, 201, call.type(), created);
  }

  private void update(ApiRequest request, ResourceCall call) {
    JsonObject object = validateAndNormalize(call, RequestDecoder.readObject(request));
    call.requireName(object);
    ObjectWriter.Written written = registry.writer().update(call, object);
    responses.sendObject(request, written.created() ? 201 : 200, call.type(), written.object());
  }

  /** Checks the object's kind and namespace, and normalizes it against its schema. */
  private JsonObject validateAndNormalize(ResourceCall call, RequestDecoder.Decoded decoded) {
    JsonObject object = decoded.object();
    if (call.type().custom() != null) {
      checkCustomKind(call.type(), object);
    }
    RequestDecoder.checkKind(call, call.type().apiVersion(), call.type().kind(), object);
    JsonObject normalized =
        ObjectPruningAndDefaulting.normalizeInput(call, object, decoded.duplicates());
    call.checkNamespace(normalized);
    return normalized;
  }

  /** A custom resource must state its kind, which a built-in object may leave to the path. */
  private static void checkCustomKind(ResourceType type, JsonObject object) {
    String kind = object.string("kind", "");
    if (kind.isEmpty()) {
      throw ApiErrors.badRequest(
          "the object provided is unrecognized (must be of type %s): Object 'Kind' is missing"
              .formatted(type.kind()));
    }
    if (!kind.equals(type.kind()) && type.apiVersion().equals(object.get("apiVersion"))) {
      throw ApiErrors.invalid(
          type.group(),
          kind,
          ObjectMetadataAccessor.name(object),
          List.of(FieldError.invalid("kind", kind, "must be " + type.kind())));
    }
  }

  private void patch(ApiRequest request, ResourceCall call) {
    ObjectWriter.Written written =
        registry.patcher().patch(call, RequestDecoder.mediaType(request), request.body());
    responses.sendObject(request, written.created() ? 201 : 200, call.type(), written.object());
  }

  private void delete(ApiRequest request, ResourceCall call) {
    DeleteOptions options = RequestOptionsParser.deleteOptions(request);
    if (options.ignoreReadErrors()) {
      unsafeDelete.serve(request, withDryRun(call, options));
      return;
    }
    DeletionRules.check(call, options);
    ObjectDeleter.Deletion deletion = registry.deleter().delete(withDryRun(call, options), options);
    if (!deletion.removed()) {
      boolean legacy = options.propagation() == DeleteOptions.Propagation.LEGACY_BACKGROUND;
      responses.sendObject(request, legacy ? 202 : 200, call.type(), deletion.object());
    } else if (DeletionRules.returnsObject(call)) {
      responses.sendObject(request, 200, call.type(), deletion.object());
    } else {
      responses.sendOtherKind(request, 200, success(call, deletion.object()));
    }
  }

  private static ResourceCall withDryRun(ResourceCall call, DeleteOptions options) {
    return options.dryRun() ? call.asDryRun() : call;
  }

  private static JsonObject success(ResourceCall call, JsonObject object) {
    JsonObject details =
        ApiErrors.details(
            ObjectMetadataAccessor.name(object), call.type().group(), call.type().plural());
    return ResponseWriter.successStatus()
        .put("details", details.put("uid", ObjectMetadataAccessor.uid(object)));
  }

  private void deleteCollection(ApiRequest request, ResourceCall call)
      throws IOException, InterruptedException {
    DeleteOptions options = RequestOptionsParser.deleteOptions(request);
    if (options.ignoreReadErrors()) {
      throw DeleteOptions.invalidIgnoreReadErrors(
          "is not allowed with DELETECOLLECTION, try again after removing the option");
    }
    DeletionRules.check(call, options);
    Selection selection = Selection.of(request.query(), call);
    ObjectReader.ObjectList list =
        registry.reader().list(call, selection.options(request.query()), selection.filter());
    request.responseMemory().reserveObject(estimator(request, call).ofList(list.items()));
    ParallelWrites.forEach(
        list.items(),
        object -> {
          ResourceCall itemCall =
              withDryRun(call.inNamespace(object.namespace()).named(object.name()), options);
          registry.deleter().deleteIfPresent(itemCall, options);
        });
    responses.sendList(request, call.type(), list);
  }
}
