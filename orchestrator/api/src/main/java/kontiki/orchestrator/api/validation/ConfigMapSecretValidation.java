package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates ConfigMaps and Secrets. Stateless. */
final class ConfigMapSecretValidation {
  /** Maximum total size of the data in a ConfigMap or Secret, in bytes. */
  private static final int MAX_BYTES = 1 << 20;

  private static final String IMMUTABLE_MESSAGE = "field is immutable when `immutable` is set";
  private static final String SERVICE_ACCOUNT_ANNOTATION = "kubernetes.io/service-account.name";

  /** The data keys that each Secret type requires. */
  private static final Map<String, List<String>> REQUIRED_DATA =
      Map.of(
          "kubernetes.io/tls", List.of("tls.crt", "tls.key"),
          "kubernetes.io/dockercfg", List.of(".dockercfg"),
          "kubernetes.io/dockerconfigjson", List.of(".dockerconfigjson"),
          "kubernetes.io/ssh-auth", List.of("ssh-privatekey"));

  private ConfigMapSecretValidation() {}

  static void configMap(ValidatedObjectView map, @Nullable JsonObject old) {
    if (old != null) {
      checkImmutable(map, old, List.of("data", "binaryData"));
    }
    JsonObject binary = map.child("binaryData").fields();
    long size = 0;
    JsonObject data = map.child("data").fields();
    for (int i = 0; i < data.size(); i++) {
      String key = data.keyAt(i);
      size +=
          data.valueAt(i) instanceof String text ? text.getBytes(StandardCharsets.UTF_8).length : 0;
      key(map, "data", key);
      if (binary.has(key)) {
        map.invalid("data[" + key + "]", key, "duplicate of key present in binaryData");
      }
    }
    size += checkEncodedData(map, "binaryData");
    if (size > MAX_BYTES) {
      map.tooLarge("[]", size, MAX_BYTES);
    }
  }

  /** Validates the keys of a base64-encoded map and returns its values' decoded size in bytes. */
  private static long checkEncodedData(ValidatedObjectView object, String name) {
    JsonObject data = object.child(name).fields();
    long size = 0;
    for (int i = 0; i < data.size(); i++) {
      key(object, name, data.keyAt(i));
      if (data.valueAt(i) instanceof String text) {
        int padding = text.indexOf('=');
        size += (padding < 0 ? text.length() : padding) * 3L / 4;
      }
    }
    return size;
  }

  private static void key(ValidatedObjectView object, String list, String key) {
    List<String> errors = Names.configMapKey(key);
    if (!errors.isEmpty()) {
      object.addInvalid(list + "[" + key + "]", key, errors);
    }
  }

  private static void checkImmutable(
      ValidatedObjectView object, JsonObject old, List<String> keys) {
    if (!old.bool("immutable")) {
      return;
    }
    if (!object.bool("immutable")) {
      object.forbidden("immutable", IMMUTABLE_MESSAGE);
    }
    for (String key : keys) {
      if (!object.child(key).fields().equals(old.objectOrEmpty(key))) {
        object.forbidden(key, IMMUTABLE_MESSAGE);
      }
    }
  }

  static void secret(ValidatedObjectView secret, @Nullable JsonObject old) {
    if (old != null) {
      secret.checkImmutable("type", old);
      checkImmutable(secret, old, List.of("data"));
    }
    long size = checkEncodedData(secret, "data");
    if (size > MAX_BYTES) {
      secret.tooLarge("data", size, MAX_BYTES);
    }
    JsonObject data = secret.child("data").fields();
    String type = secret.string("type");
    for (String key : REQUIRED_DATA.getOrDefault(type, List.of())) {
      if (!data.has(key)) {
        secret.required("data[" + key + "]", "");
      } else if (key.startsWith(".") && !isObject(data.string(key, ""))) {
        secret.invalid("data[" + key + "]", "<secret contents redacted>", "must be a JSON object");
      }
    }
    if (type.equals("kubernetes.io/basic-auth") && !data.has("username") && !data.has("password")) {
      secret.required("data[username]", "");
      secret.required("data[password]", "");
    }
    if (type.equals("kubernetes.io/service-account-token")
        && secret
            .child("metadata")
            .child("annotations")
            .string(SERVICE_ACCOUNT_ANNOTATION)
            .isEmpty()) {
      secret.required("metadata.annotations[" + SERVICE_ACCOUNT_ANNOTATION + "]", "");
    }
  }

  private static boolean isObject(String encoded) {
    try {
      Json.parseObject(new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8));
      return true;
    } catch (IllegalArgumentException | TreeSyntaxException e) {
      return false;
    }
  }
}
