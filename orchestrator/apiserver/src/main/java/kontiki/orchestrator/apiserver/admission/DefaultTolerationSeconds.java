package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Adds tolerations that keep a pod on a not-ready or unreachable node for a while. Also applies to
 * updates, so that a pod can be replaced with its original manifest.
 */
public final class DefaultTolerationSeconds implements AdmissionPlugin {
  private final AdmissionSettings settings;

  public DefaultTolerationSeconds(AdmissionSettings settings) {
    this.settings = settings;
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.object();
    if (pod == null || !request.isMainResource("", "pods")) {
      return;
    }
    JsonObject spec = pod.ensureObject("spec");
    addToleration(spec, "node.kubernetes.io/not-ready", settings.notReadySeconds());
    addToleration(spec, "node.kubernetes.io/unreachable", settings.unreachableSeconds());
  }

  private static void addToleration(JsonObject spec, String taint, long seconds) {
    if (spec.objects("tolerations").stream().noneMatch(each -> tolerates(each, taint))) {
      spec.ensureList("tolerations")
          .add(
              new JsonObject()
                  .put("key", taint)
                  .put("operator", "Exists")
                  .put("effect", "NoExecute")
                  .put("tolerationSeconds", seconds));
    }
  }

  private static boolean tolerates(JsonObject toleration, String taint) {
    String key = toleration.string("key", "");
    String effect = toleration.string("effect", "");
    return (key.equals(taint) || key.isEmpty()) && (effect.equals("NoExecute") || effect.isEmpty());
  }
}
