package kontiki.orchestrator.apiserver.bootstrap;

import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;

/**
 * Maintains the ConfigMap {@code extension-apiserver-authentication} in kube-system, which tells
 * extension API servers which CAs to trust. Safe to run in several API servers at once.
 */
public final class ExtensionAuthenticationPublisher {
  private static final String NAME = "extension-apiserver-authentication";

  private final ResourceRegistry registry;
  private final Supplier<JsonObject> data;

  /**
   * @param data supplies the desired data of the ConfigMap
   */
  public ExtensionAuthenticationPublisher(ResourceRegistry registry, Supplier<JsonObject> data) {
    this.registry = registry;
    this.data = data;
  }

  public void maintain() {
    StoredResource configMaps = registry.resource("configmaps");
    ResourceCall call = ResourceCall.internal(configMaps, "kube-system", NAME);
    JsonObject desired = data.get();
    CachedObject existing = configMaps.cache().get(call.key());
    if (existing == null) {
      registry.createIfAbsent(
          call, JsonObject.of("metadata", JsonObject.of("name", NAME), "data", desired));
    } else if (!desired.equals(existing.tree().object("data"))) {
      registry.writer().guaranteedUpdate(call, old -> old.put("data", desired.deepCopy()));
    }
  }
}
