package kontiki.orchestrator.apiserver.admission;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.PodReferences;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import org.jspecify.annotations.Nullable;

/**
 * Sets a pod's service account and mounts its token as a projected volume at the path that
 * in-cluster clients expect.
 */
public final class ServiceAccountAdmission implements AdmissionPlugin {
  /** One hour and seven seconds, by which Kubernetes recognizes tokens injected by admission. */
  static final long TOKEN_SECONDS = 3_607;

  private static final String MOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";
  private static final String VOLUME_PREFIX = "kube-api-access-";
  private static final int FILE_MODE = 420;
  private static final String DEFAULT = "default";

  /** Retry count and delay for looking up the default service account. */
  private static final int ATTEMPTS = 10;

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final AdmissionObjectLookup accounts;

  public ServiceAccountAdmission(AdmissionObjectLookup accounts) {
    this.accounts = accounts;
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
    ResourceCall call = request.call();
    JsonObject account = findAccount(call.namespace(), name);
    if (account == null) {
      throw call.forbidden(
          "error looking up service account "
              + call.namespace()
              + "/"
              + name
              + ": serviceaccount \""
              + name
              + "\" not found");
    }
    if (shouldAutomount(spec, account)) {
      mountToken(spec);
    }
    if (spec.objects("imagePullSecrets").isEmpty()
        && !account.objects("imagePullSecrets").isEmpty()) {
      spec.put("imagePullSecrets", JsonArray.copyOf(account.objects("imagePullSecrets")));
    }
  }

  /** Waits briefly for the default account, which a controller creates in each new namespace. */
  private @Nullable JsonObject findAccount(String namespace, String name) {
    JsonObject account = accounts.find(namespace, name);
    try {
      for (int i = 0; account == null && name.equals(DEFAULT) && i < ATTEMPTS; i++) {
        Thread.sleep(RETRY_DELAY);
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
    boolean addsEphemeralContainer =
        request.isForResource("", "pods")
            && request.call().subresource().equals("ephemeralcontainers");
    if (pod != null && PodReferences.isMirror(pod)) {
      validateMirror(request.call(), pod);
    } else if (pod != null || addsEphemeralContainer) {
      validateSecrets(request.call(), pod == null ? request.object() : pod);
    }
  }

  private void validateSecrets(ResourceCall call, @Nullable JsonObject pod) {
    String name = pod == null ? null : pod.stringAt("spec", "serviceAccountName");
    JsonObject account = name == null ? null : accounts.find(call.namespace(), name);
    String violation =
        pod == null || account == null ? null : MountableSecretsValidator.violation(account, pod);
    if (violation != null) {
      throw call.forbidden(violation);
    }
  }

  /** Writing a static pod manifest on a node must not grant permissions in the cluster. */
  private static void validateMirror(ResourceCall call, JsonObject pod) {
    JsonObject spec = pod.ensureObject("spec");
    String violation =
        !spec.string("serviceAccountName", "").isEmpty()
            ? "reference service accounts"
            : PodReferences.refersToSecrets(pod) ? "reference secrets" : "";
    if (violation.isEmpty() && PodReferences.hasToken(pod)) {
      violation = "use service account token volume projections";
    }
    if (!violation.isEmpty()) {
      throw call.forbidden("a mirror pod may not " + violation);
    }
  }

  private static boolean shouldAutomount(JsonObject spec, JsonObject account) {
    Object podSetting = spec.get("automountServiceAccountToken");
    Object accountSetting = account.get("automountServiceAccountToken");
    return podSetting != null
        ? podSetting.equals(true)
        : accountSetting == null || accountSetting.equals(true);
  }

  private static void mountToken(JsonObject spec) {
    String volume = "";
    for (JsonObject each : spec.objects("volumes")) {
      if (each.string("name", "").startsWith(VOLUME_PREFIX)) {
        volume = each.string("name", "");
      }
    }
    String name =
        volume.isEmpty()
            ? VOLUME_PREFIX + RandomNameSuffix.next(ThreadLocalRandom.current())
            : volume;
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
      spec.ensureList("volumes").add(tokenVolume(name));
    }
  }

  private static JsonObject tokenVolume(String name) {
    JsonObject token = JsonObject.of("expirationSeconds", TOKEN_SECONDS, "path", "token");
    JsonObject rootCa =
        new JsonObject()
            .put("name", "kube-root-ca.crt")
            .put("items", JsonArray.of(JsonObject.of("key", "ca.crt", "path", "ca.crt")));
    JsonObject field = JsonObject.of("apiVersion", "v1", "fieldPath", "metadata.namespace");
    JsonObject downward =
        JsonObject.of("items", JsonArray.of(JsonObject.of("path", "namespace", "fieldRef", field)));
    JsonArray sources =
        JsonArray.of(
            JsonObject.of("serviceAccountToken", token),
            JsonObject.of("configMap", rootCa),
            JsonObject.of("downwardAPI", downward));
    return new JsonObject()
        .put("name", name)
        .put("projected", JsonObject.of("sources", sources, "defaultMode", (long) FILE_MODE));
  }
}
