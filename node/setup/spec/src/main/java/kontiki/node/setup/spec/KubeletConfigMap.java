package kontiki.node.setup.spec;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;

/**
 * The ConfigMap {@code kubelet-config}. kubeadm's key holds the configuration that an upstream
 * kubelet needs in this cluster. A second key holds the settings given to {@code init} for all
 * kubelets.
 */
public final class KubeletConfigMap {
  static final String NAME = "kubelet-config";
  private static final String COMMON_KEY = "common";

  private KubeletConfigMap() {}

  /**
   * Builds the ConfigMap data. The kubelet's client CA is a separate file: using the CA in {@code
   * cluster-info}, as kubeadm does, would let a node impersonate an API server.
   */
  static JsonObject data(NetworkSpec network) {
    JsonObject clients = JsonObject.of("clientCAFile", "/var/lib/kubelet/client-ca.crt");
    JsonObject fields =
        JsonObject.of("authentication", JsonObject.of("x509", clients))
            .put("clusterDNS", JsonArray.of(network.dnsAddress()))
            .put("clusterDomain", network.domain())
            .put("rotateCertificates", true)
            .put("serverTLSBootstrap", true);
    return JsonObject.of("kubelet", KubeletConfigDirectory.document(fields));
  }

  /** Stores a KubeletConfiguration for nodes that join later. */
  public static void publishCommonConfig(ApiClient api, String document) {
    configMaps(api).mergePatch(NAME, Map.of("data", Map.of(COMMON_KEY, document)));
  }

  /** Returns the KubeletConfiguration from {@link #publishCommonConfig}, or an empty string. */
  public static String readCommonConfig(ApiClient api) {
    try {
      return configMaps(api)
          .find(NAME)
          .map(ConfigMap::getData)
          .map(data -> data.get(COMMON_KEY))
          .orElse("");
    } catch (ApiException e) {
      if (e.isForbidden()) {
        // A cluster created by an older release has neither the ConfigMap nor the Role.
        return "";
      }
      throw e;
    }
  }

  private static Resource<ConfigMap> configMaps(ApiClient api) {
    return api.resource(ConfigMap.class).inNamespace(KubeadmConfigMap.NAMESPACE);
  }
}
