package kontiki.node.setup.maintenance.backup;

import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.SecretCipher;

/** Reads and writes the objects in kube-system that backups use. Stateless. */
final class SystemObjects {
  static final String CORE = "/api/v1/namespaces/kube-system/";
  static final String SECRETS = CORE + "secrets";
  static final String KEY = "value.json";

  private SystemObjects() {}

  /** Decrypts the record that {@link #writeSecret} stored; empty if the cipher is another one. */
  static Optional<byte[]> decrypt(JsonObject secret, SecretCipher cipher) {
    return cipher.decrypt(KEY, secret.stringOrEmpty("data", KEY));
  }

  static void writeSecret(ClusterApi api, String name, Record value, SecretCipher cipher) {
    api.apply(SECRETS, object("v1", "Secret", name).put("data", encrypt(value, cipher)));
  }

  /** Returns the data of a Secret that holds a record. */
  static JsonObject encrypt(Record value, SecretCipher cipher) {
    return JsonObject.of(KEY, cipher.encrypt(KEY, Json.write(value)));
  }

  static JsonObject object(String apiVersion, String kind, String name) {
    return JsonObject.of(
        "apiVersion", apiVersion, "kind", kind, "metadata", JsonObject.of("name", name));
  }

  /** Returns the UID of the namespace kube-system, which identifies a cluster and its restores. */
  static String clusterUid(ClusterApi api) {
    return api.get(ClusterApi.NAMESPACES + "/kube-system").stringOrEmpty("metadata", "uid");
  }

  /**
   * Merges a patch into an object, unless it has changed since it was read.
   *
   * @return whether it was written
   */
  static boolean mergeIfUnchanged(
      ClusterApi api, String collection, JsonObject read, JsonObject patch) {
    JsonObject metadata = read.objectOrEmpty("metadata");
    patch.put("metadata", JsonObject.of("resourceVersion", metadata.get("resourceVersion")));
    try {
      api.merge(collection + "/" + metadata.string("name", ""), patch);
      return true;
    } catch (ApiException failed) {
      if (!failed.isConflict()) {
        throw failed;
      }
      return false;
    }
  }
}
