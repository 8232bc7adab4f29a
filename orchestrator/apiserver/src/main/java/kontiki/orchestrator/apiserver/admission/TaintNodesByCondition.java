package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.api.tree.JsonObject;

/** Adds the not-ready taint to new nodes, so no pods are scheduled there until they are ready. */
public final class TaintNodesByCondition implements AdmissionPlugin {
  private static final String NOT_READY = "node.kubernetes.io/not-ready";

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject node = request.object();
    if (node == null
        || request.operation() != AdmissionRequest.Operation.CREATE
        || !request.isMainResource("", "nodes")) {
      return;
    }
    JsonObject spec = node.ensureObject("spec");
    boolean tainted =
        spec.objects("taints").stream()
            .anyMatch(taint ->
                taint.string("key", "").equals(NOT_READY)
                    && taint.string("effect", "").equals("NoSchedule"));
    if (!tainted) {
      spec.ensureList("taints").add(JsonObject.of("key", NOT_READY, "effect", "NoSchedule"));
    }
  }
}
