package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Adds tolerations that keep a pod on a not-ready or unreachable node for five minutes. Also
 * applies to updates, so that a pod can be replaced with its original manifest.
 */
public final class DefaultTolerationSeconds implements AdmissionPlugin {
  static final long SECONDS = 300;

  private static final List<String> TAINTS =
      List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.object();
    if (pod == null || !request.isMainResource("", "pods")) {
      return;
    }
    JsonObject spec = pod.ensureObject("spec");
    for (String taint : TAINTS) {
      if (spec.objects("tolerations").stream().noneMatch(each -> tolerates(each, taint))) {
        spec.ensureList("tolerations")
            .add(
                new JsonObject()
                    .put("key", taint)
                    .put("operator", "Exists")
                    .put("effect", "NoExecute")
                    .put("tolerationSeconds", SECONDS));
      }
    }
  }

  private static boolean tolerates(JsonObject toleration, String taint) {
    String key = toleration.string("key", "");
    String effect = toleration.string("effect", "");
    return (key.equals(taint) || key.isEmpty()) && (effect.equals("NoExecute") || effect.isEmpty());
  }
}
