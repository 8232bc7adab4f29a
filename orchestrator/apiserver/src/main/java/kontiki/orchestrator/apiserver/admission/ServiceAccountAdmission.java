package kontiki.orchestrator.apiserver.admission;

import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.PodReferences;
import kontiki.orchestrator.apiserver.registry.Call;
import org.jspecify.annotations.Nullable;

/**
 * Sets a pod's service account and mounts its token as a projected volume at the path that
 * in-cluster clients expect.
 */
public final class ServiceAccountAdmission implements AdmissionPlugin {
  /**
   * One hour and seven seconds. Kubernetes uses this value to recognize tokens injected by
   * admission.
   */
  static final long TOKEN_SECONDS = 3_607;

  private static final String MOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";
  private static final String VOLUME_PREFIX = "kube-api-access-";
  private static final int FILE_MODE = 420;
  private static final String DEFAULT = "default";

  /** Retry count and delay for looking up the default service account. */
  private static final int ATTEMPTS = 10;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Lookup accounts;

  public ServiceAccountAdmission(Lookup accounts) {
    this.accounts = accounts;
  }

  @Override
  public String name() {
    return "ServiceAccount";
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.newPod();
    if (pod == null) {
      return;
    }
    JsonObject spec = pod.ensureObject("spec");
    if (PodReferences.isMirror(pod)) {
      return;
    }
    String name = spec.string("serviceAccountName", "");
    if (name.isEmpty()) {
      name = DEFAULT;
      spec.put("serviceAccountName", name);
    }
    spec.put("serviceAccount", name);
    Call call = request.call();
    JsonObject account = account(call.namespace(), name);
    if (account == null) {
      throw call.resource()
          .forbidden(
              call.name(),
              "error looking up service account "
                  + call.namespace()
                  + "/"
                  + name
                  + ": serviceaccount \""
                  + name
                  + "\" not found");
    }
    if (mounts(spec, account)) {
      mount(spec);
    }
    if (spec.objects("imagePullSecrets").isEmpty()
        && !account.objects("imagePullSecrets").isEmpty()) {
      spec.put("imagePullSecrets", JsonArray.copyOf(account.objects("imagePullSecrets")));
    }
  }

  /**
   * Waits briefly for the default service account, which a controller creates in each new
   * namespace.
   */
  private @Nullable JsonObject account(String namespace, String name) {
    JsonObject account = accounts.find(namespace, name);
    try {
      for (int i = 0; account == null && name.equals(DEFAULT) && i < ATTEMPTS; i++) {
        Thread.sleep(PAUSE);
        account = accounts.find(namespace, name);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
    return account;
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject pod = request.newPod();
    boolean debugged =
        request.isOf("", "pods") && request.call().subresource().equals("ephemeralcontainers");
    if (pod != null && PodReferences.isMirror(pod)) {
      validateMirror(request.call(), pod);
    } else if (pod != null || debugged) {
      validateSecrets(request.call(), pod == null ? request.object() : pod);
    }
  }

  private void validateSecrets(Call call, @Nullable JsonObject pod) {
    String name = pod == null ? null : pod.stringAt("spec", "serviceAccountName");
    JsonObject account = name == null ? null : accounts.find(call.namespace(), name);
    String refusal = pod == null || account == null ? null : MountableSecrets.refusal(account, pod);
    if (refusal != null) {
      throw call.resource().forbidden(call.name(), refusal);
    }
  }

  /** Writing a static pod manifest on a node must not grant permissions in the cluster. */
  private static void validateMirror(Call call, JsonObject pod) {
    JsonObject spec = pod.ensureObject("spec");
    String refused =
        !spec.string("serviceAccountName", "").isEmpty()
            ? "reference service accounts"
            : PodReferences.refersToSecrets(pod) ? "reference secrets" : "";
    if (refused.isEmpty() && PodReferences.hasToken(pod)) {
      refused = "use service account token volume projections";
    }
    if (!refused.isEmpty()) {
      throw call.resource().forbidden(call.name(), "a mirror pod may not " + refused);
    }
  }

  private static boolean mounts(JsonObject spec, JsonObject account) {
    Object own = spec.get("automountServiceAccountToken");
    Object inherited = account.get("automountServiceAccountToken");
    return own != null ? own.equals(true) : inherited == null || inherited.equals(true);
  }

  private static void mount(JsonObject spec) {
    String volume = "";
    for (JsonObject each : spec.objects("volumes")) {
      if (each.string("name", "").startsWith(VOLUME_PREFIX)) {
        volume = each.string("name", "");
      }
    }
    String name = volume.isEmpty() ? VOLUME_PREFIX + RandomSuffix.next() : volume;
    boolean needed = false;
    for (String list : List.of("initContainers", "containers")) {
      for (JsonObject container : spec.objects(list)) {
        boolean mounted =
            container.objects("volumeMounts").stream()
                .anyMatch(mount -> mount.string("mountPath", "").equals(MOUNT_PATH));
        if (!mounted) {
          needed = true;
          container
              .ensureList("volumeMounts")
              .add(JsonObject.of("name", name, "readOnly", true, "mountPath", MOUNT_PATH));
        }
      }
    }
    if (needed && volume.isEmpty()) {
      spec.ensureList("volumes").add(volume(name));
    }
  }

  private static JsonObject volume(String name) {
    JsonObject token = JsonObject.of("expirationSeconds", TOKEN_SECONDS, "path", "token");
    JsonObject authority =
        JsonObject.of(
            "name",
            "kube-root-ca.crt",
            "items",
            JsonArray.of(JsonObject.of("key", "ca.crt", "path", "ca.crt")));
    JsonObject field = JsonObject.of("apiVersion", "v1", "fieldPath", "metadata.namespace");
    JsonObject downward =
        JsonObject.of("items", JsonArray.of(JsonObject.of("path", "namespace", "fieldRef", field)));
    JsonArray sources =
        JsonArray.of(
            JsonObject.of("serviceAccountToken", token),
            JsonObject.of("configMap", authority),
            JsonObject.of("downwardAPI", downward));
    return JsonObject.of(
        "name",
        name,
        "projected",
        JsonObject.of("sources", sources, "defaultMode", (long) FILE_MODE));
  }
}
