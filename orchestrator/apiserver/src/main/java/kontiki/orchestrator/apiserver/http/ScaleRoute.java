package kontiki.orchestrator.apiserver.http;

import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.Patcher;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ScaleForm;
import kontiki.orchestrator.apiserver.status.Failures;
import org.jspecify.annotations.Nullable;

/** Serves the scale subresource of workloads. */
final class ScaleRoute implements Subresources.Handler {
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

  private final ResourceRegistry registry;
  private final Answers answers;

  ScaleRoute(ResourceRegistry registry, Answers answers) {
    this.registry = registry;
    this.answers = answers;
  }

  @Override
  public void serve(ApiRequest request, Call call, @Nullable Subresource part)
      throws InterruptedException {
    Call whole = call.ofSubresource("");
    ScalePaths paths = paths(call);
    switch (request.info().verb()) {
      case "get" -> {
        var found = registry.reader().get(whole, request.query().get("resourceVersion"));
        answers.object(request, 200, SCALE, ScaleForm.of(found.tree(), paths));
      }
      case "update" -> {
        JsonObject scale = Bodies.object(request).object();
        Bodies.checkKind(call, "autoscaling/v1", "Scale", scale);
        change(request, call, workload -> ScaleForm.apply(workload, scale, paths));
      }
      case "patch" -> {
        byte[] body = request.body();
        String type = Bodies.mediaType(request);
        if (type.equals(Patcher.APPLY_PATCH)) {
          answers.object(request, 200, SCALE, ScaleForm.of(applied(call, body), paths));
          return;
        }
        change(
            request,
            call,
            workload -> {
              JsonObject before = ScaleForm.of(workload, paths);
              JsonObject after =
                  Patcher.plain(
                      call, type, body, before, BuiltinSchemas.struct("autoscaling/v1", "Scale"));
              return ScaleForm.apply(
                  workload,
                  TypedReader.read(BuiltinSchemas.struct("autoscaling/v1", "Scale"), after),
                  paths);
            });
      }
      default -> throw Failures.methodNotAllowed();
    }
  }

  /** Applies a Scale, so that the field manager owns the replica count through the subresource. */
  private JsonObject applied(Call call, byte[] body) {
    JsonObject scale = Yaml.parseObject(body, JsonLimits.REQUEST, field -> {});
    Bodies.checkKind(call, "autoscaling/v1", "Scale", scale);
    JsonObject workload =
        JsonObject.of("apiVersion", call.type().apiVersion(), "kind", call.type().kind());
    JsonObject config = ScaleForm.apply(workload, scale, paths(call));
    return registry
        .patcher()
        .patch(call, Patcher.APPLY_PATCH, Json.write(checked(call, config)))
        .object();
  }

  private static @Nullable ScalePaths paths(Call call) {
    CustomVersion custom = call.type().custom();
    return custom == null ? null : custom.scale();
  }

  private void change(ApiRequest request, Call call, UnaryOperator<JsonObject> change) {
    JsonObject changed =
        registry.writer().change(call, null, workload -> checked(call, change.apply(workload)));
    if (changed == null) {
      throw call.resource().notFound(call.name());
    }
    answers.object(request, 200, SCALE, ScaleForm.of(changed, paths(call)));
  }

  private static JsonObject checked(Call call, JsonObject scaled) {
    Long replicas = ScaleForm.of(scaled, paths(call)).integerAt("spec", "replicas");
    if (replicas != null && replicas < 0) {
      throw Failures.invalid(
          "autoscaling",
          "Scale",
          call.name(),
          List.of(
              FieldError.invalid("spec.replicas", replicas, "must be greater than or equal to 0")));
    }
    return scaled;
  }
}
