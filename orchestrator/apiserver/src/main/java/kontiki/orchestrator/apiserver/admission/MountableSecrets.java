package kontiki.orchestrator.apiserver.admission;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Restricts pods to the secrets listed in their service account if it has the annotation {@code
 * kubernetes.io/enforce-mountable-secrets}. As in Kubernetes, projected volumes are not checked.
 * Pure.
 */
final class MountableSecrets {
  private static final String ANNOTATION = "kubernetes.io/enforce-mountable-secrets";
  private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");

  private final String account;
  private final Set<String> allowed = new HashSet<>();

  private MountableSecrets(JsonObject account) {
    this.account = Objects.toString(account.stringAt("metadata", "name"), "");
    account.objects("secrets").forEach(each -> allowed.add(each.string("name", "")));
  }

  /** Returns the reason to reject the pod, or null if it is allowed. */
  static @Nullable String refusal(JsonObject account, JsonObject pod) {
    String enforced = account.stringAt("metadata", "annotations", ANNOTATION);
    if (enforced == null || !TRUE.contains(enforced)) {
      return null;
    }
    JsonObject spec = pod.ensureObject("spec");
    String refusal = new MountableSecrets(account).secrets(spec);
    return refusal == null ? pullSecrets(account, spec) : refusal;
  }

  private @Nullable String secrets(JsonObject spec) {
    for (JsonObject volume : spec.objects("volumes")) {
      String name = volume.stringAt("secret", "secretName");
      if (name != null && !allowed.contains(name)) {
        return refusal("volume with", name);
      }
    }
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      String sort =
          switch (list) {
            case "initContainers" -> "init container ";
            case "ephemeralContainers" -> "ephemeral container ";
            default -> "container ";
          };
      for (JsonObject container : spec.objects(list)) {
        String refusal = environment(sort + container.string("name", ""), container);
        if (refusal != null) {
          return refusal;
        }
      }
    }
    return null;
  }

  private @Nullable String environment(String who, JsonObject container) {
    for (JsonObject variable : container.objects("env")) {
      String name = variable.stringAt("valueFrom", "secretKeyRef", "name");
      if (name != null && !allowed.contains(name)) {
        String what = who + " with envVar " + variable.string("name", "") + " referencing";
        return refusal(what, name);
      }
    }
    for (JsonObject source : container.objects("envFrom")) {
      String name = source.stringAt("secretRef", "name");
      if (name != null && !allowed.contains(name)) {
        return refusal(who + " with envFrom referencing", name);
      }
    }
    return null;
  }

  private String refusal(String what, String secret) {
    return what
        + " secret.secretName=\""
        + secret
        + "\" is not allowed because service account "
        + account
        + " does not reference that secret";
  }

  private static @Nullable String pullSecrets(JsonObject account, JsonObject spec) {
    List<String> allowed =
        account.objects("imagePullSecrets").stream().map(each -> each.string("name", "")).toList();
    int index = 0;
    for (JsonObject each : spec.objects("imagePullSecrets")) {
      String name = each.string("name", "");
      if (!allowed.contains(name)) {
        return "imagePullSecrets[%d].name=\"%s\" is not allowed because service account %s does not"
                .formatted(index, name, account.stringAt("metadata", "name"))
            + " reference that imagePullSecret";
      }
      index++;
    }
    return null;
  }
}
