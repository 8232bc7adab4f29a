package kontiki.node.setup.spec;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;

/**
 * The cluster settings that a node needs, stored in the ConfigMap {@code kubeadm-config} in {@code
 * kube-system}. The format is kubeadm's, with extra keys for the CAs.
 *
 * @param kubeletClientCa the PEM of the CA that signs the kubelets' clients, which are the API
 *     servers
 * @param nodeCa the PEM of the CA for node-to-node certificates; empty if the cluster does not
 *     publish one
 * @param endpoint the host and port of the load balancer in front of the API servers; empty if
 *     there is none
 * @param balancerPool the addresses that the controllers assign to LoadBalancer services; empty if
 *     there are none
 * @param extraSans the SANs that every API server's certificate needs besides its own
 */
public record KubeadmConfigMap(
    String podCidr,
    String serviceCidr,
    String domain,
    String kubeletClientCa,
    String nodeCa,
    String endpoint,
    String balancerPool,
    List<String> extraSans) {

  public static final String NAME = "kubeadm-config";
  public static final String NAMESPACE = "kube-system";

  private static final String CONFIGURATION = "ClusterConfiguration";
  private static final String ENDPOINT = "controlPlaneEndpoint";
  private static final String CONTROLLER_MANAGER = "controllerManager";
  private static final String API_SERVER = "apiServer";
  private static final String CERT_SANS = "certSANs";
  private static final String EXTRA_ARGS = "extraArgs";
  private static final String BALANCER_POOL = "load-balancer-pool";
  private static final String KUBELET_CLIENT_CA_KEY = "kubelet-client-ca.crt";
  private static final String NODE_CA_KEY = "node-ca.crt";

  static KubeadmConfigMap of(
      NetworkSpec network, ExternalTrafficSettings ingress, String kubeletClientCa, String nodeCa) {
    return new KubeadmConfigMap(
        network.podCidr(),
        network.serviceCidr(),
        network.domain(),
        kubeletClientCa,
        nodeCa,
        network.endpoint(),
        ingress.loadBalancerPool(),
        network.extraSans());
  }

  private static String balancerPool(JsonObject configuration) {
    return configuration.ensureObject(CONTROLLER_MANAGER).objects(EXTRA_ARGS).stream()
        .filter(argument -> BALANCER_POOL.equals(argument.string("name")))
        .map(argument -> argument.string("value", ""))
        .findFirst()
        .orElse("");
  }

  /** Returns the {@code data} of the ConfigMap. */
  JsonObject data() {
    JsonObject configuration =
        JsonObject.of(
            "apiVersion",
            "kubeadm.k8s.io/v1beta4",
            "kind",
            CONFIGURATION,
            "clusterName",
            "kontiki",
            "networking",
            JsonObject.of("dnsDomain", domain, "podSubnet", podCidr, "serviceSubnet", serviceCidr));
    configuration.putUnlessEmpty(ENDPOINT, endpoint);
    if (!extraSans.isEmpty()) {
      configuration.put(API_SERVER, JsonObject.of(CERT_SANS, JsonArray.copyOf(extraSans)));
    }
    if (!balancerPool.isEmpty()) {
      JsonObject pool = JsonObject.of("name", BALANCER_POOL, "value", balancerPool);
      configuration.put(CONTROLLER_MANAGER, JsonObject.of(EXTRA_ARGS, JsonArray.of(pool)));
    }
    return JsonObject.of(
        CONFIGURATION,
        Yaml.write(configuration),
        KUBELET_CLIENT_CA_KEY,
        kubeletClientCa,
        NODE_CA_KEY,
        nodeCa);
  }

  /**
   * Reads the settings from a cluster.
   *
   * @throws IOException if they are missing because the cluster was not created by {@code kontiki
   *     init}
   */
  public static KubeadmConfigMap read(ApiClient api) throws IOException {
    return of(api.resource(ConfigMap.class).inNamespace(NAMESPACE).get(NAME));
  }

  public static KubeadmConfigMap of(ConfigMap map) throws IOException {
    Map<String, String> data = map.getData() == null ? Map.of() : map.getData();
    String clientCa = data.getOrDefault(KUBELET_CLIENT_CA_KEY, "");
    try {
      JsonObject configuration =
          Yaml.parseObject(
              data.getOrDefault(CONFIGURATION, "").getBytes(StandardCharsets.UTF_8),
              JsonLimits.REQUEST,
              duplicate -> {});
      JsonObject networking = configuration.ensureObject("networking");
      String pods = networking.string("podSubnet", "");
      String services = networking.string("serviceSubnet", "");
      if (!pods.isEmpty() && !services.isEmpty() && !clientCa.isEmpty()) {
        return new KubeadmConfigMap(
            pods,
            services,
            networking.string("dnsDomain", "cluster.local"),
            clientCa,
            data.getOrDefault(NODE_CA_KEY, ""),
            configuration.string(ENDPOINT, ""),
            balancerPool(configuration),
            configuration.objectOrEmpty(API_SERVER).strings(CERT_SANS));
      }
    } catch (TreeSyntaxException unreadable) {
      throw new IOException(
          "cannot parse the ConfigMap " + NAME + ": " + unreadable.getMessage(), unreadable);
    }
    throw new IOException(
        "the ConfigMap "
            + NAME
            + " lacks the pod CIDR, service CIDR or kubelet client CA: run 'kontiki init' again on"
            + " the control plane");
  }
}
