package kontiki.node.kubelet.credential;

import static com.google.common.base.Preconditions.checkArgument;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Sha256;

/** Which service account token and annotations a credential provider gets (KEP-4412). */
record TokenAttributes(
    String audience,
    boolean cacheByToken,
    boolean requireServiceAccount,
    List<String> requiredKeys,
    List<String> optionalKeys) {
  /**
   * What a plugin learns about a pod. It holds a token, so never log it.
   *
   * @param cacheScope equal for the pods that may share the plugin's response
   */
  record Identity(JsonObject requestFields, String cacheScope) {
    static final Identity NODE = new Identity(new JsonObject(), "");
  }

  /** Parses the fields. An IllegalArgumentException names an invalid one, after the prefix. */
  static TokenAttributes of(JsonObject fields, String prefix) {
    TokenAttributes parsed =
        new TokenAttributes(
            fields.string("serviceAccountTokenAudience", ""),
            fields.string("cacheType", "").equals("Token"),
            fields.bool("requireServiceAccount"),
            fields.strings("requiredServiceAccountAnnotationKeys"),
            fields.strings("optionalServiceAccountAnnotationKeys"));
    checkArgument(
        !parsed.audience.isEmpty(), prefix + "serviceAccountTokenAudience: Required value");
    checkArgument(
        parsed.cacheByToken || fields.string("cacheType", "").equals("ServiceAccount"),
        prefix + "cacheType: must be Token or ServiceAccount");
    checkArgument(
        fields.get("requireServiceAccount") instanceof Boolean,
        prefix + "requireServiceAccount: must be true or false");
    checkArgument(
        parsed.requireServiceAccount || parsed.requiredKeys.isEmpty(),
        prefix + "requiredServiceAccountAnnotationKeys: needs requireServiceAccount");
    checkArgument(
        parsed.keys().count() == parsed.keys().distinct().count(),
        prefix
            + "optionalServiceAccountAnnotationKeys: each key must be listed once, as required or"
            + " optional");
    return parsed;
  }

  /** Returns the pod's identity, or empty if the plugin must not run for this pod. */
  Optional<Identity> identity(Pod pod, CredentialProviderPlugins.ServiceAccounts accounts)
      throws IOException {
    if (Objects.toString(pod.getSpec().getServiceAccountName(), "").isEmpty()) {
      return requireServiceAccount ? Optional.empty() : Optional.of(Identity.NODE);
    }
    ObjectMeta account = accounts.account().apply(pod);
    if (!account.getAnnotations().keySet().containsAll(requiredKeys)) {
      throw new IOException(
          "the service account %s/%s needs the annotations %s"
              .formatted(account.getNamespace(), account.getName(), requiredKeys));
    }
    JsonObject annotations = new JsonObject();
    keys().forEach(key -> annotations.putUnlessNull(key, account.getAnnotations().get(key)));
    String token = accounts.token().apply(pod, audience);
    return Optional.of(
        new Identity(
            JsonObject.of("serviceAccountToken", token, "serviceAccountAnnotations", annotations),
            Sha256.hex(account.getUid() + annotations + (cacheByToken ? token : "")) + " "));
  }

  private Stream<String> keys() {
    return Stream.concat(requiredKeys.stream(), optionalKeys.stream());
  }
}
