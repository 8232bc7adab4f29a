package kontiki.node.setup.bootstrap.join;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;

/**
 * Stores the control-plane component flags from {@code init} in the ConfigMap {@code
 * kubeadm-config}. Control planes that join start with these flags, so that all API servers use the
 * same audit and authentication settings. All nodes that join inherit the kubelet's cloud provider,
 * the proxy mode {@code none} and {@code --hardened}.
 */
public final class ControlPlaneFlagStore {
  private static final String KEY = "componentArguments";
  private static final String HARDENED = "hardened";
  private static final String PROXY_DISABLED = "proxy-disabled";
  private static final List<String> COMPONENTS =
      List.of("etcd", "apiserver", "controllers", "scheduler", "gateway");

  private ControlPlaneFlagStore() {}

  public static void write(ApiClient api, ComponentArguments arguments) {
    ComponentArguments shared = cloudProviderOf(arguments);
    for (String component : COMPONENTS) {
      shared = shared.with(component, arguments.of(component));
    }
    String text = new String(Json.writeIndented(shared.toJson()), StandardCharsets.UTF_8);
    configMaps(api).mergePatch(KubeadmConfigMap.NAME, Map.of("data", Map.of(KEY, text)));
    writeHardened(api, arguments);
  }

  public static void writeHardened(ApiClient api, ComponentArguments arguments) {
    Map<String, String> data = Map.of(HARDENED, Boolean.toString(arguments.isHardened()));
    configMaps(api).mergePatch(KubeadmConfigMap.NAME, Map.of("data", data));
  }

  /**
   * Returns the flags that a joining node inherits. A worker inherits only the cloud provider and
   * hardening.
   */
  public static ComponentArguments read(ApiClient api, boolean isControlPlane) {
    Map<String, String> data = configMaps(api).get(KubeadmConfigMap.NAME).getData();
    String text = data.getOrDefault(KEY, "{}");
    ComponentArguments shared =
        ComponentArguments.of(Json.parseObject(text.getBytes(StandardCharsets.UTF_8)));
    return (isControlPlane ? shared : cloudProviderOf(shared))
        .withHardened(Boolean.parseBoolean(data.get(HARDENED)));
  }

  public static void writeProxyMode(ApiClient api, ProxyMode mode) {
    Map<String, String> data = Map.of(PROXY_DISABLED, Boolean.toString(mode == ProxyMode.NONE));
    configMaps(api).mergePatch(KubeadmConfigMap.NAME, Map.of("data", data));
  }

  /**
   * Returns the default of a joining node. The modes with rules depend on the host, not the
   * cluster.
   */
  public static ProxyMode readProxyMode(ApiClient api) {
    String disabled = configMaps(api).get(KubeadmConfigMap.NAME).getData().get(PROXY_DISABLED);
    return Boolean.parseBoolean(disabled) ? ProxyMode.NONE : ProxyMode.NFTABLES;
  }

  private static ComponentArguments cloudProviderOf(ComponentArguments arguments) {
    return arguments.hasExternalCloudProvider()
        ? ComponentArguments.NONE.with(
            "kubelet", List.of(ComponentArguments.EXTERNAL_CLOUD_PROVIDER))
        : ComponentArguments.NONE;
  }

  private static Resource<ConfigMap> configMaps(ApiClient api) {
    return api.resource(ConfigMap.class).inNamespace(KubeadmConfigMap.NAMESPACE);
  }
}
