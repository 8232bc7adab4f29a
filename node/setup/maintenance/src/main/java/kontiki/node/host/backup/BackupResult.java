package kontiki.node.host.backup;

import java.time.Instant;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;

/** The result of a backup. The API server exports the last time of each result as a metric. */
public enum BackupResult {
  SUCCESS("last-success"),
  FAILURE("last-failure");

  private static final String CONFIG_MAP = "kontiki-backups";

  private final String key;

  BackupResult(String key) {
    this.key = key;
  }

  /** Records the time in a ConfigMap. Each result is a field manager, so the other one is kept. */
  public void record(ApiClient api, Instant time) {
    JsonObject configMap =
        JsonObject.of("apiVersion", "v1", "kind", "ConfigMap")
            .put("metadata", JsonObject.of("name", CONFIG_MAP))
            .put("data", JsonObject.of(key, Long.toString(time.getEpochSecond())));
    String path =
        "/api/v1/namespaces/kube-system/configmaps/%s?force=true&fieldManager=kontiki-backup-%s"
            .formatted(CONFIG_MAP, key);
    api.send(ApiRequest.of("PATCH", path, PatchType.APPLY.contentType(), Json.write(configMap)));
  }
}
