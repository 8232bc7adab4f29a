package kontiki.orchestrator.apiserver.http;

import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ObjectPatcher;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ScaleConversion;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/** Serves the scale subresource of workloads. */
record ScaleRoute(ResourceRegistry registry, ResponseWriter responses)
    implements SubresourceHandlers.Handler {
  /** The response type, which supports the same formats as any other object. */
  private static final ResourceType SCALE =
      new ResourceType(
          "autoscaling",
          "v1",
          "Scale",
          "scales",
          "scale",
          List.of(),
          true,
          List.of(),
          List.of(),
          List.of(),
          null);

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource)
      throws InterruptedException {
    ResourceCall parentCall = call.ofSubresource("");
    ScalePaths paths = call.scalePaths();
    switch (request.info().verb()) {
      case "get" -> {
        var found = registry.reader().get(parentCall, request.query().get("resourceVersion"));
        responses.sendObject(request, 200, SCALE, ScaleConversion.of(found.tree(), paths));
      }
      case "update" -> {
        JsonObject scale = RequestDecoder.readKind(request, call, "autoscaling/v1", "Scale");
        RequestDecoder.checkTypes(BuiltinSchemas.struct("autoscaling/v1", "Scale"), scale);
        change(request, call, workload -> ScaleConversion.apply(workload, scale, paths));
      }
      case "patch" -> {
        byte[] body = request.body();
        String type = RequestDecoder.mediaType(request);
        if (type.equals(ObjectPatcher.APPLY_PATCH)) {
          responses.sendObject(
              request, 200, SCALE, ScaleConversion.of(serverSideApply(call, body), paths));
          return;
        }
        change(
            request,
            call,
            workload -> {
              StructType struct = BuiltinSchemas.struct("autoscaling/v1", "Scale");
              JsonObject before = ScaleConversion.of(workload, paths);
              JsonObject after = ObjectPatcher.patchInMemory(call, type, body, before, struct);
              return ScaleConversion.apply(workload, after, paths);
            });
      }
      default -> throw ApiErrors.methodNotAllowed();
    }
  }

  /** Applies a Scale, so that the field manager owns the replica count through the subresource. */
  private JsonObject serverSideApply(ResourceCall call, byte[] body) {
    JsonObject scale = Yaml.parseObject(body, JsonLimits.REQUEST, field -> {});
    RequestDecoder.checkKind(call, "autoscaling/v1", "Scale", scale);
    JsonObject workload =
        JsonObject.of("apiVersion", call.type().apiVersion(), "kind", call.type().kind());
    ObjectMetadataAccessor.of(workload).put("name", call.name());
    JsonObject config = ScaleConversion.apply(workload, scale, call.scalePaths());
    return registry
        .patcher()
        .patch(call, ObjectPatcher.APPLY_PATCH, Json.write(validateReplicas(call, config)))
        .object();
  }

  private void change(ApiRequest request, ResourceCall call, UnaryOperator<JsonObject> change) {
    JsonObject changed =
        registry
            .writer()
            .updateExisting(call, workload -> validateReplicas(call, change.apply(workload)));

    responses.sendObject(request, 200, SCALE, ScaleConversion.of(changed, call.scalePaths()));
  }

  private static JsonObject validateReplicas(ResourceCall call, JsonObject scaled) {
    Long replicas = ScaleConversion.of(scaled, call.scalePaths()).integerAt("spec", "replicas");
    if (replicas != null && replicas < 0) {
      throw ApiErrors.invalid(
          "autoscaling",
          "Scale",
          call.name(),
          List.of(
              FieldError.invalid("spec.replicas", replicas, "must be greater than or equal to 0")));
    }
    return scaled;
  }
}
