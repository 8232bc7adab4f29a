package kontiki.orchestrator.apiserver.http;

import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import org.jspecify.annotations.Nullable;

/** Serves {@code namespaces/finalize}, the only way to change {@code spec.finalizers}. */
record NamespaceFinalizeRoute(ResourceRegistry registry, ResponseWriter responses)
    implements SubresourceHandlers.Handler {

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource) {
    request.requireVerb("update");
    JsonObject given = RequestDecoder.readKind(request, call, "v1", "Namespace");
    JsonObject changed = registry.writer().updateExisting(call, old -> withFinalizers(old, given));
    responses.sendObject(request, 200, call.type(), changed);
  }

  private static JsonObject withFinalizers(JsonObject old, JsonObject given) {
    old.ensureObject("spec").putOrRemove("finalizers", given.at("spec", "finalizers"));
    ObjectMetadataAccessor.of(old)
        .putUnlessEmpty("resourceVersion", ObjectMetadataAccessor.resourceVersion(given));
    return old;
  }
}
