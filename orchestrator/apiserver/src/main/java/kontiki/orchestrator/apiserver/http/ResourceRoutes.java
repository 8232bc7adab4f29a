package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ListOptions;
import kontiki.orchestrator.apiserver.registry.ObjectDeleter;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.registry.WriteOptions;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** Serves the standard verbs for every resource. Thread-safe. */
public final class ResourceRoutes {
  private final ResourceRegistry registry;
  private final Subresources subresources;
  private final Answers answers;
  private final Tables tables;
  private final RandomGenerator random;

  public ResourceRoutes(
      ResourceRegistry registry,
      Subresources subresources,
      Answers answers,
      Tables tables,
      RandomGenerator random) {
    this.registry = registry;
    this.subresources = subresources;
    this.answers = answers;
    this.tables = tables;
    this.random = random;
  }

  void serve(ApiRequest request) throws IOException, InterruptedException {
    RequestInfo info = request.info();
    ResourceType type = registry.catalog().byPlural(info.group(), info.version(), info.resource());
    if (type == null) {
      throw Failures.noSuchPath();
    }
    Call call = call(request, type);
    if (!info.subresource().isEmpty()) {
      subresource(request, call);
      return;
    }
    Subresources.Handler virtual = subresources.find(type.groupResource(), "");
    if (virtual != null && type.allows(info.verb())) {
      Format.requireWhole(request);
      virtual.serve(request, call, null);
      return;
    }
    if (!type.allows(info.verb()) || !registry.isStored(type)) {
      throw Failures.methodNotAllowed();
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
      default -> throw Failures.methodNotAllowed();
    }
  }

  private Call call(ApiRequest request, ResourceType type) {
    RequestInfo info = request.info();
    boolean collection =
        info.name().isEmpty() || info.verb().equals("list") || info.verb().equals("watch");
    boolean acrossNamespaces = info.verb().equals("list") || info.verb().equals("watch");
    if (type.namespaced() && info.namespace().isEmpty() && !acrossNamespaces) {
      throw Failures.methodNotAllowed();
    }
    // The request was authorized for its namespace. The only cluster-scoped object in that scope is
    // the namespace itself.
    boolean ownNamespace =
        type.groupResource().equals("namespaces") && info.name().equals(info.namespace());
    if (!type.namespaced() && !info.namespace().isEmpty() && !ownNamespace) {
      throw Failures.noSuchPath();
    }
    // It would be authorized for the name in the path but create the name in the body.
    if (info.verb().equals("create") && !info.name().isEmpty() && info.subresource().isEmpty()) {
      throw Failures.methodNotAllowed();
    }
    StoredResource resource = registry.resource(type);
    CustomVersion custom = type.custom();
    String deprecation =
        custom == null ? null : custom.deprecationWarning(type.apiVersion(), type.kind());
    if (deprecation != null) {
      request.warnings().add(deprecation);
    }
    return new Call(
        request.user(),
        resource,
        type,
        type.namespaced() ? info.namespace() : "",
        collection ? "" : info.name(),
        info.subresource(),
        info.isMutating() && !info.isLongRunning()
            ? Bodies.writeOptions(request)
            : WriteOptions.INTERNAL,
        request.warnings());
  }

  private void subresource(ApiRequest request, Call call) throws IOException, InterruptedException {
    Subresource part = call.type().subresource(call.subresource());
    if (part == null) {
      throw Failures.noSuchPath();
    }
    String verb = request.info().verb();
    Subresources.Handler handler =
        subresources.find(call.type().groupResource(), call.subresource());
    if (handler != null) {
      handler.serve(request, call, part);
      return;
    }
    if (!part.allows(verb)) {
      throw Failures.methodNotAllowed();
    }
    switch (verb) {
      case "get" -> get(request, call);
      case "update" -> update(request, call);
      case "patch" -> patch(request, call);
      default -> throw Failures.methodNotAllowed();
    }
  }

  private void get(ApiRequest request, Call call) throws InterruptedException {
    ObjectReader reader = registry.reader();
    answers.cached(request, call.type(), reader.get(call, request.query().get("resourceVersion")));
  }

  private void list(ApiRequest request, Call call) throws IOException, InterruptedException {
    Selection selection = Selection.of(request.query(), call);
    answers.list(
        request,
        call.type(),
        registry.reader().list(call, selection.options(request.query()), selection.filter()));
  }

  private void watch(ApiRequest request, Call call) throws IOException, InterruptedException {
    Selection selection = Selection.of(request.query(), call);
    // A watch that was authorized for one name returns only that object.
    String name = request.info().name();
    Predicate<CachedObject> filter =
        selection.filter().and(object -> name.isEmpty() || name.equals(object.name()));
    new WatchStream(request, call, filter, tables, registry.reader()).run(random);
  }

  /** The selectors of a list, watch or deletecollection request. */
  private record Selection(LabelSelector labels, FieldSelector fields) {
    static Selection of(Query query, Call call) {
      LabelSelector labels;
      FieldSelector fields;
      try {
        labels = LabelSelector.parse(query.get("labelSelector"));
        fields = FieldSelector.parse(query.get("fieldSelector"));
      } catch (IllegalArgumentException e) {
        throw Failures.badRequest("unable to parse requirement: " + e.getMessage());
      }
      for (FieldSelector.Term term : fields.terms()) {
        if (!StoredResource.allowsField(call.type(), term.field())) {
          throw Failures.badRequest("field label not supported: " + term.field());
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

    ListOptions options(Query query) {
      Long limit = query.number("limit");
      return new ListOptions(
          !labels.isEverything() || !fields.isEverything(),
          limit == null ? 0 : Math.clamp(limit, 0, Integer.MAX_VALUE),
          query.get("continue"),
          query.get("resourceVersion"),
          query.get("resourceVersionMatch"));
    }
  }

  private void create(ApiRequest request, Call call) {
    Bodies.Decoded decoded = Bodies.object(request);
    JsonObject object = checked(call, decoded);
    JsonObject created = registry.writer().create(call, object);
    answers.object(request, 201, call.type(), created);
  }

  private void update(ApiRequest request, Call call) {
    JsonObject object = checked(call, Bodies.object(request));
    String name = ObjectMeta.name(object);
    if (name.isEmpty()) {
      throw Failures.invalid(
          call.type().group(),
          call.type().kind(),
          "",
          List.of(FieldError.required("metadata.name", "name must be provided")));
    }
    if (!name.equals(call.name())) {
      throw Failures.badRequest(
          "the name of the object ("
              + name
              + ") does not match the name on the URL ("
              + call.name()
              + ")");
    }
    ObjectWriter.Written written = registry.writer().update(call, object);
    answers.object(request, written.created() ? 201 : 200, call.type(), written.object());
  }

  /** Checks the object's kind and namespace, and normalizes it against its schema. */
  private JsonObject checked(Call call, Bodies.Decoded decoded) {
    JsonObject object = decoded.object();
    Bodies.checkKind(call, call.type().apiVersion(), call.type().kind(), object);
    String namespace = ObjectMeta.namespace(object);
    if (call.type().namespaced() && !namespace.isEmpty() && !namespace.equals(call.namespace())) {
      throw Failures.badRequest(
          "the namespace of the provided object does not match the namespace sent on the request");
    }
    return registry.forms().accept(call, object, decoded.duplicates());
  }

  private void patch(ApiRequest request, Call call) {
    ObjectWriter.Written written =
        registry.patcher().patch(call, Bodies.mediaType(request), request.body());
    answers.object(request, written.created() ? 201 : 200, call.type(), written.object());
  }

  private DeleteOptions deleteOptions(ApiRequest request) {
    Query query = request.query();
    DeleteOptions options = DeleteOptions.of(Bodies.optionalObject(request));
    Long grace = query.number("gracePeriodSeconds");
    if (grace != null) {
      options = options.withGracePeriod(grace);
    }
    if (query.has("propagationPolicy")) {
      options = options.withPropagation(DeleteOptions.propagation(query.get("propagationPolicy")));
    }
    if (query.has("orphanDependents")
        && options.propagation() == DeleteOptions.Propagation.DEFAULT) {
      options =
          options.withPropagation(
              DeleteOptions.propagation(
                  query.isTrue("orphanDependents") ? "Orphan" : "Background"));
    }
    return options.asDryRun(options.dryRun() || Bodies.isDryRun(request));
  }

  private void delete(ApiRequest request, Call call) {
    DeleteOptions options = deleteOptions(request);
    ObjectDeleter.Deletion deletion = registry.deleter().delete(withDryRun(call, options), options);
    if (!deletion.gone() || call.resource().strategy().returnsDeletedObject()) {
      answers.object(request, 200, call.type(), deletion.object());
    } else {
      answers.other(request, 200, success(call, deletion.object()));
    }
  }

  private static Call withDryRun(Call call, DeleteOptions options) {
    return options.dryRun() ? call.dry() : call;
  }

  private static JsonObject success(Call call, @Nullable JsonObject object) {
    JsonObject details = new JsonObject();
    if (object != null) {
      details.put("name", ObjectMeta.name(object));
    }
    if (!call.type().group().isEmpty()) {
      details.put("group", call.type().group());
    }
    details.put("kind", call.type().plural());
    if (object != null) {
      details.put("uid", ObjectMeta.uid(object));
    }
    return JsonObject.of(
        "kind", "Status",
        "apiVersion", "v1",
        "metadata", new JsonObject(),
        "status", "Success",
        "details", details);
  }

  private void deleteCollection(ApiRequest request, Call call)
      throws IOException, InterruptedException {
    DeleteOptions options = deleteOptions(request);
    Selection selection = Selection.of(request.query(), call);
    ObjectReader.ObjectList list =
        registry.reader().list(call, selection.options(request.query()), selection.filter());
    SideBySide.each(
        list.items(),
        object -> {
          Call one = withDryRun(call.inNamespace(object.namespace()).named(object.name()), options);
          try {
            registry.deleter().delete(one, options);
          } catch (StatusException e) {
            // A 404 means that the object has already been deleted.
            if (e.code() != 404) {
              throw e;
            }
          }
        });
    answers.list(request, call.type(), list);
  }
}
