package kontiki.orchestrator.apiserver.http;

import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/** Serves {@code namespaces/finalize}, the only way to change {@code spec.finalizers}. */
final class NamespaceFinalizeRoute implements SubresourceHandlers.Handler {
  private final ResourceRegistry registry;
  private final ResponseWriter responses;

  NamespaceFinalizeRoute(ResourceRegistry registry, ResponseWriter responses) {
    this.registry = registry;
    this.responses = responses;
  }

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource) {
    if (!request.info().verb().equals("update")) {
      throw ApiErrors.methodNotAllowed();
    }
    JsonObject given = RequestDecoder.readObject(request).readObject();
    RequestDecoder.checkKind(call, "v1", "Namespace", given);
    JsonObject changed =
        registry
            .writer()
            .guaranteedUpdate(
                call,
                old -> {
                  Object finalizers = given.at("spec", "finalizers");
                  JsonObject spec = old.ensureObject("spec");
                  if (finalizers == null) {
                    spec.remove("finalizers");
                  } else {
                    spec.put("finalizers", finalizers);
                  }
                  String version = ObjectMetadataAccessor.resourceVersion(given);
                  if (!version.isEmpty()) {
                    ObjectMetadataAccessor.of(old).put("resourceVersion", version);
                  }
                  return old;
                });
    if (changed == null) {
      throw call.resource().notFound(call.name());
    }
    responses.sendObject(request, 200, call.type(), changed);
  }
}
