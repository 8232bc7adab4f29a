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
final class MountableSecretsValidator {
  private static final String ANNOTATION = "kubernetes.io/enforce-mountable-secrets";
  private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");

  private final String account;
  private final Set<String> allowed = new HashSet<>();

  private MountableSecretsValidator(JsonObject account) {
    this.account = Objects.toString(account.stringAt("metadata", "name"), "");
    account.objects("secrets").forEach(each -> allowed.add(each.string("name", "")));
  }

  /** Returns the reason to reject the pod, or null if it is allowed. */
  static @Nullable String violation(JsonObject account, JsonObject pod) {
    String enforced = account.stringAt("metadata", "annotations", ANNOTATION);
    if (enforced == null || !TRUE.contains(enforced)) {
      return null;
    }
    JsonObject spec = pod.ensureObject("spec");
    String violation = new MountableSecretsValidator(account).checkSecrets(spec);
    return violation == null ? checkPullSecrets(account, spec) : violation;
  }

  private @Nullable String checkSecrets(JsonObject spec) {
    for (JsonObject volume : spec.objects("volumes")) {
      String name = volume.stringAt("secret", "secretName");
      if (name != null && !allowed.contains(name)) {
        return violation("volume with", name);
      }
    }
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      String containerType =
          switch (list) {
            case "initContainers" -> "init container ";
            case "ephemeralContainers" -> "ephemeral container ";
            default -> "container ";
          };
      for (JsonObject container : spec.objects(list)) {
        String violation = checkEnv(containerType + container.string("name", ""), container);
        if (violation != null) {
          return violation;
        }
      }
    }
    return null;
  }

  private @Nullable String checkEnv(String label, JsonObject container) {
    for (JsonObject variable : container.objects("env")) {
      String name = variable.stringAt("valueFrom", "secretKeyRef", "name");
      if (name != null && !allowed.contains(name)) {
        String source = label + " with envVar " + variable.string("name", "") + " referencing";
        return violation(source, name);
      }
    }
    for (JsonObject source : container.objects("envFrom")) {
      String name = source.stringAt("secretRef", "name");
      if (name != null && !allowed.contains(name)) {
        return violation(label + " with envFrom referencing", name);
      }
    }
    return null;
  }

  private String violation(String source, String secret) {
    return String.format(
        "%s secret.secretName=\"%s\" is not allowed because service account %s does not reference"
            + " that secret",
        source, secret, account);
  }

  private static @Nullable String checkPullSecrets(JsonObject account, JsonObject spec) {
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
