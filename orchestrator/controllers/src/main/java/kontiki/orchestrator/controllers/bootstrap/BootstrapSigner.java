package kontiki.orchestrator.controllers.bootstrap;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.pki.ca.SecretCipher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains the signatures in the {@link ClusterInfo} ConfigMap, if it exists. Level-triggered. */
public final class BootstrapSigner extends Controller {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapSigner.class);
  private static final String KEY = ClusterInfo.NAMESPACE + "/" + ClusterInfo.NAME;

  private final Resource<ConfigMap> configMaps = client.resource(ConfigMap.class);
  private final Store<ConfigMap> configMapStore = cluster.configMaps.store();
  private final Store<Secret> tokens = cluster.bootstrapTokens.store();
  private final Optional<SecretCipher> cipher;

  /**
   * @param cipher decrypts the tokens
   */
  public BootstrapSigner(ControllerContext context, Optional<SecretCipher> cipher) {
    super("bootstrap-signer", context);
    this.cipher = cipher;
    addLoop(this::reconcile);
    cluster.bootstrapTokens.handler(ResourceHandler.each(_ -> queue.add(KEY)));
    enqueueChanges(cluster.configMaps, map -> Store.key(map).equals(KEY));
  }

  private static boolean isDecrypted(BootstrapToken token) {
    boolean isHidden = token.secret().equals(BootstrapToken.HIDDEN);
    if (isHidden) {
      LOG.warn(
          "cannot decrypt a bootstrap token: set --service-account-private-key-file to the API"
              + " server's signing key, or create a new token id={}",
          token.id());
    }
    return !isHidden;
  }

  private @Nullable Duration reconcile(String key) {
    ConfigMap map = configMapStore.get(key).orElse(null);
    if (map == null) {
      return null;
    }
    Map<String, String> data = map.getData() == null ? Map.of() : map.getData();
    List<BootstrapToken> all =
        tokens.list().stream()
            .flatMap(secret -> BootstrapToken.of(secret, cipher).stream())
            .filter(BootstrapSigner::isDecrypted)
            .toList();
    Map<String, String> signed = ClusterInfo.signed(data, all, clock.instant());
    if (!signed.equals(data)) {
      reportingFailuresOn(
          map, () -> configMaps.update(new ConfigMapBuilder(map).withData(signed).build()));
    }
    return null;
  }
}
