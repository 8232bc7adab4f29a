package kontiki.orchestrator.apiserver.bootstrap;

import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Maintains the ConfigMap {@code extension-apiserver-authentication} in kube-system, which tells
 * extension API servers which CAs to trust. Safe to run in several API servers at once.
 */
public final class ExtensionAuthentication {
  private static final String NAME = "extension-apiserver-authentication";

  private final ResourceRegistry registry;
  private final Supplier<JsonObject> data;

  /**
   * @param data supplies the desired data of the ConfigMap
   */
  public ExtensionAuthentication(ResourceRegistry registry, Supplier<JsonObject> data) {
    this.registry = registry;
    this.data = data;
  }

  public void maintain() {
    StoredResource maps = registry.resource("configmaps");
    Call call = Call.internal(maps, "kube-system", NAME);
    JsonObject wanted = data.get();
    CachedObject present = maps.cache().get(call.key());
    if (present == null) {
      create(call, JsonObject.of("metadata", JsonObject.of("name", NAME), "data", wanted));
    } else if (!wanted.equals(present.tree().object("data"))) {
      registry.writer().change(call, null, old -> old.put("data", wanted.deepCopy()));
    }
  }

  private void create(Call call, JsonObject map) {
    try {
      registry.writer().create(call, registry.forms().accept(call, map, List.of()));
    } catch (StatusException e) {
      // Another API server created it first.
      if (e.code() != 409) {
        throw e;
      }
    }
  }
}
