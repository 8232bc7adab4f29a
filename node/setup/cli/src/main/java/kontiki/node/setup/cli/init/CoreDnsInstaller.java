package kontiki.node.setup.cli.init;

import java.nio.charset.StandardCharsets;
import kontiki.base.files.ClassPathText;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Installs CoreDNS for the CNI plugins that need pods behind the Service {@code kube-dns}. The
 * objects have kubeadm's names, and belong to the administrator once they exist.
 */
final class CoreDnsInstaller {
  private CoreDnsInstaller() {}

  /** Creates the missing objects, and returns whether there were any. */
  static boolean install(ApiClient api, String domain) {
    String manifest =
        String.join("\n", ClassPathText.lines(CoreDnsInstaller.class, "coredns.yaml"))
            .replace("CLUSTER_DOMAIN", domain);
    JsonObject objects =
        Yaml.parseObject(manifest.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {});
    boolean created = false;
    for (String path : objects.keys()) {
      try {
        api.send(
            ApiRequest.of(
                "POST", path, "application/json", Json.write(objects.objectOrEmpty(path))));
        created = true;
      } catch (ApiException failure) {
        if (!failure.isAlreadyExists()) {
          throw failure;
        }
      }
    }
    return created;
  }
}
