package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.apply.ServerSideApply;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** Server-side apply: creates or updates an object to match a field manager's configuration. */
final class ApplyPatcher {
  /** The object may be created or deleted between the read and the write, which causes a retry. */
  private static final int ATTEMPTS = 4;

  private final ObjectWriter writer;

  ApplyPatcher(ObjectWriter writer) {
    this.writer = writer;
  }

  ObjectWriter.Written apply(ResourceCall call, byte[] body) {

    List<String> duplicates = new ArrayList<>();
    JsonObject config =
        RequestMemoryBudget.parse(limits -> Yaml.parseObject(body, limits, duplicates::add));
    check(call, config);
    ObjectPruningAndDefaulting.checkApplied(call, config, duplicates);

    for (int attempt = 1; ; attempt++) {
      JsonObject changed = writer.guaranteedUpdate(call, live -> merge(call, live, config));
      if (changed != null) {
        return new ObjectWriter.Written(changed, false);
      }
      if (!call.subresource().isEmpty()) {
        throw call.notFound();
      }
      try {
        return new ObjectWriter.Written(
            writer.create(call.asCreateOnUpdate(), merge(call, null, config)), true);
      } catch (StatusException e) {
        if (!e.reason().equals("AlreadyExists") || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static void check(ResourceCall call, JsonObject config) {

    if (config.string("kind", "").isEmpty() || config.string("apiVersion", "").isEmpty()) {
      throw ApiErrors.badRequest("the applied configuration must have apiVersion and kind");
    }
    if (!config.string("kind", "").equals(call.type().kind())
        || !config.string("apiVersion", "").equals(call.type().apiVersion())) {
      throw ApiErrors.badRequest(
          "the applied configuration is a %s %s, but the request is for %s %s"
              .formatted(
                  config.string("apiVersion", ""),
                  config.string("kind", ""),
                  call.type().apiVersion(),
                  call.type().kind()));
    }
    if (config.at("metadata", "managedFields") != null) {
      throw ApiErrors.badRequest("metadata.managedFields must be nil");
    }
  }

  private JsonObject merge(ResourceCall call, @Nullable JsonObject live, JsonObject config) {
    if (live != null && !config.has("metadata") && ownsAllMetadata(call, live)) {
      // Omitting all metadata gives up the name too, so this does not just remove labels.
      call.requireName(config.deepCopy());
    }
    JsonObject desired = config.deepCopy();

    String version = ObjectMetadataAccessor.resourceVersion(desired);
    ObjectMetadataAccessor.of(desired).remove("resourceVersion");
    JsonObject lastApplied = LastAppliedAnnotation.of(live, call.options().fieldManager());
    ServerSideApply.Outcome outcome = apply(call, live, desired, call.options().force());
    if (outcome instanceof ServerSideApply.Conflicts conflicts
        && live != null
        && lastApplied != null) {
      ServerSideApply.Conflicts remaining =
          conflicts.without(
              ServerSideApply.agreed(ObjectSchema.of(call.type()).shape(), live, lastApplied));
      outcome = remaining.conflicts().isEmpty() ? apply(call, live, desired, true) : remaining;
    }
    return switch (outcome) {
      case ServerSideApply.Applied applied -> {
        JsonObject object = applied.object();
        if (lastApplied != null) {
          LastAppliedAnnotation.update(object, desired);
        }
        if (!version.isEmpty()) {
          ObjectMetadataAccessor.of(object).put("resourceVersion", version);
        }
        if (live == null) {
          checkNew(call, object);
        } else {
          ObjectPatcher.checkIdentity(call, object, live);
        }
        yield object;
      }
      case ServerSideApply.Conflicts conflicts -> throw conflict(call, conflicts);
    };
  }

  private static boolean ownsAllMetadata(ResourceCall call, JsonObject live) {
    List<JsonObject> owners =
        ObjectMetadataAccessor.of(live).objects("managedFields").stream()
            .filter(entry -> entry.at("fieldsV1", "f:metadata") != null)
            .toList();
    return owners.size() == 1
        && call.options().fieldManager().equals(owners.getFirst().get("manager"))
        && "Apply".equals(owners.getFirst().get("operation"))
        && call.subresource().equals(owners.getFirst().string("subresource", ""));
  }

  private static void checkNew(ResourceCall call, JsonObject object) {
    call.requireName(object);
    call.checkNamespace(object);
    String uid = ObjectMetadataAccessor.uid(object);
    if (!uid.isEmpty()) {
      throw ApiErrors.conflict(
          call.type().group(),
          call.type().plural(),
          call.name(),
          "uid mismatch: the provided object specified UID %s, and no existing object was found"
              .formatted(uid));
    }
  }

  private ServerSideApply.Outcome apply(
      ResourceCall call, @Nullable JsonObject live, JsonObject desired, boolean force) {
    return ServerSideApply.apply(
        ManagedFieldsTracker.versions(call),
        live,
        desired,
        FieldManager.apply(
            call.options().fieldManager(), call.type().apiVersion(), call.subresource()),
        ignoredFields(call),
        object -> {
          if (live == null) {
            // A new object keeps the fields that nobody can own; its strategy decides about them.
            ignoredFields(call)
                .forEach(
                    path -> object.putUnlessNull(path.getFirst(), desired.get(path.getFirst())));
          }
          return ObjectPruningAndDefaulting.normalizeWithDefaults(call.type(), object);
        },
        force,
        writer.clock().instant());
  }

  /** Returns the fields that this request cannot change. */
  private static List<List<String>> ignoredFields(ResourceCall call) {
    if (call.subresource().equals("status")) {
      List<List<String>> unchangeable = new ArrayList<>();
      unchangeable.add(List.of("spec"));
      StatusRules.protectedMetadata(call.type())
          .forEach(key -> unchangeable.add(List.of("metadata", key)));
      return unchangeable;
    }
    if (call.type().groupResource().equals(ManagedFieldsTracker.CSRS)) {
      return call.subresource().isEmpty()
          ? List.of(List.of("spec"), List.of("status"))
          : List.of(List.of("spec"));
    }
    return call.type().hasSubresource("status") ? List.of(List.of("status")) : List.of();
  }

  private static StatusException conflict(ResourceCall call, ServerSideApply.Conflicts conflicts) {
    JsonArray causes = new JsonArray();
    for (ServerSideApply.Conflict each : conflicts.conflicts()) {
      causes.append(
          JsonObject.of(
              "reason", "FieldManagerConflict",
              "message", each.message(),
              "field", each.field()));
    }
    JsonObject details = ApiErrors.details(call.name(), call.type().group(), call.type().plural());
    return new StatusException(409, "Conflict", conflicts.message(), details.put("causes", causes));
  }
}
