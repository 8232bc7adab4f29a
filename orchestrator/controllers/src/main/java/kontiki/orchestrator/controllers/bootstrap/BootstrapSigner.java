package kontiki.orchestrator.controllers.bootstrap;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/** Maintains the signatures in the {@link ClusterInfo} ConfigMap, if it exists. Level-triggered. */
public final class BootstrapSigner extends Controller {
  private static final String KEY = ClusterInfo.NAMESPACE + "/" + ClusterInfo.NAME;

  private final Resource<ConfigMap> configMaps = client.resource(ConfigMap.class);
  private final Store<ConfigMap> configMapStore = cluster.configMaps.store();
  private final Store<Secret> tokens = cluster.bootstrapTokens.store();

  public BootstrapSigner(ControllerContext context) {
    super("bootstrap-signer", context);
    addLoop(this::reconcile);
    cluster.bootstrapTokens.handler(ResourceHandler.each(_ -> queue.add(KEY)));
    enqueueChanges(cluster.configMaps, map -> Store.key(map).equals(KEY));
  }

  private @Nullable Duration reconcile(String key) {
    ConfigMap map = configMapStore.get(key).orElse(null);
    if (map == null) {
      return null;
    }
    Map<String, String> data = map.getData() == null ? Map.of() : map.getData();
    List<BootstrapToken> all =
        tokens.list().stream().flatMap(secret -> BootstrapToken.of(secret).stream()).toList();
    Map<String, String> signed = ClusterInfo.signed(data, all, clock.instant());
    if (!signed.equals(data)) {
      reportingFailuresOn(
          map, () -> configMaps.update(new ConfigMapBuilder(map).withData(signed).build()));
    }
    return null;
  }
}
