package kontiki.node.proxy.network;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.io.IOException;
import java.util.Map;
import java.util.function.BooleanSupplier;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mode of the pod network as the cluster has it: the key {@code pod-network} of the ConfigMap
 * {@code kubeadm-config}. All nodes follow it, so a change is one for all. Where nothing is said it
 * is {@link PodNetworkMode#ROUTES}. Any thread.
 */
public final class PodNetworkSetting implements AutoCloseable {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kubeadm-config";
  private static final String KEY = "pod-network";

  private static final Logger LOG = LoggerFactory.getLogger(PodNetworkSetting.class);

  private volatile String word;
  private volatile boolean isTaken;
  private AutoCloseable informer = () -> {};
  private BooleanSupplier isKnown = () -> true;

  private PodNetworkSetting(String word) {
    this.word = word;
  }

  /** One that never changes, whatever the cluster says. */
  public static PodNetworkSetting fixed(PodNetworkMode mode) {
    return new PodNetworkSetting(mode.word());
  }

  /**
   * Reads it, and follows it.
   *
   * @param changed is told that it may be another one; any thread
   */
  public static PodNetworkSetting of(ApiClient api, Runnable changed) {
    Resource<ConfigMap> maps = api.resource(ConfigMap.class).inNamespace(NAMESPACE);
    PodNetworkSetting setting = fixed(PodNetworkMode.ROUTES);
    Informer<ConfigMap> informer =
        Informer.of(maps, ListOptions.fields("metadata.name=" + NAME))
            .handler(
                ResourceHandler.each(map -> {
                  setting.take(map);
                  changed.run();
                }));
    try {
      maps.find(NAME).ifPresent(setting::take);
    } catch (ApiException unavailable) {
      // The API server is down or still starting; the informer retries.
      LOG.warn("waiting for the pod network's mode: reason={}", unavailable.getMessage());
      setting.isKnown = () -> setting.isTaken || informer.hasSynced();
    }
    setting.informer = informer.start();
    return setting;
  }

  /** Makes it the mode of all nodes. A cluster on one machine has no such ConfigMap before. */
  public static void write(ApiClient api, PodNetworkMode mode) {
    Resource<ConfigMap> maps = api.resource(ConfigMap.class).inNamespace(NAMESPACE);
    Map<String, String> data = Map.of(KEY, mode.word());
    ConfigMap unused =
        maps.find(NAME).isPresent()
            ? maps.mergePatch(NAME, Map.of("data", data))
            : maps.create(
                new ConfigMapBuilder()
                    .withNewMetadata()
                    .withNamespace(NAMESPACE)
                    .withName(NAME)
                    .endMetadata()
                    .withData(data)
                    .build());
  }

  /** Settings that are deleted go on to count: without them pods would be cut off. */
  private void take(ConfigMap map) {
    Map<String, String> data = map.getData() == null ? Map.of() : map.getData();
    word = data.getOrDefault(KEY, PodNetworkMode.ROUTES.word());
    isTaken = true;
  }

  /**
   * The mode now.
   *
   * @throws IOException if the cluster's settings name none that there is, or are not known yet: a
   *     guess might take encryption away
   */
  public PodNetworkMode mode() throws IOException {
    if (!isKnown.getAsBoolean()) {
      throw new IOException(
          "the pod network stays as it is until the API server shows the cluster's settings: see"
              + " that the proxy's user is bound to the cluster role kontiki:network-policies, or"
              + " give it --pod-network");
    }
    try {
      return PodNetworkMode.of(word);
    } catch (IllegalArgumentException wrong) {
      throw new IOException(
          "the key "
              + KEY
              + " of the ConfigMap "
              + NAMESPACE
              + "/"
              + NAME
              + " is wrong: "
              + wrong.getMessage(),
          wrong);
    }
  }

  @Override
  public void close() {
    try {
      informer.close();
    } catch (Exception failed) {
      LOG.warn("cannot end following the cluster's settings: reason={}", failed.getMessage());
    }
  }
}
