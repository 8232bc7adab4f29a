package kontiki.node.host.join;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Map;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.host.cluster.Site;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;

/**
 * The ConfigMap {@code kubelet-config}: under kubeadm's key what Kubernetes' own kubelet needs in
 * this cluster, and beside it what {@code init} was told for all kubelets.
 */
public final class KubeletConfigMap {
  static final String NAME = "kubelet-config";
  private static final String COMMON = "common";

  private KubeletConfigMap() {}

  /**
   * The authority of a kubelet's clients is a file of its own. In {@code cluster-info}, where
   * kubeadm has it, it would let a node pass for an API server.
   */
  static JsonObject data(Site site) {
    JsonObject clients = JsonObject.of("clientCAFile", "/var/lib/kubelet/client-ca.crt");
    JsonObject fields =
        JsonObject.of("authentication", JsonObject.of("x509", clients))
            .put("clusterDNS", JsonArray.of(site.dnsAddress()))
            .put("clusterDomain", site.domain())
            .put("rotateCertificates", true)
            .put("serverTLSBootstrap", true);
    return JsonObject.of("kubelet", KubeletFolder.document(fields));
  }

  /** Leaves a KubeletConfiguration for the machines that join from now on. */
  public static void share(ApiClient api, String document) {
    ConfigMap unused = maps(api).mergePatch(NAME, Map.of("data", Map.of(COMMON, document)));
  }

  /** That one; empty if there is none. */
  public static String shared(ApiClient api) {
    try {
      return maps(api).find(NAME).map(ConfigMap::getData).map(data -> data.get(COMMON)).orElse("");
    } catch (ApiException refused) {
      if (refused.isForbidden()) {
        // A cluster of an earlier release has neither the map nor the role.
        return "";
      }
      throw refused;
    }
  }

  private static Resource<ConfigMap> maps(ApiClient api) {
    return api.resource(ConfigMap.class).inNamespace(ClusterSettings.NAMESPACE);
  }
}
