package kontiki.bench.simulate;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/** The scheduling constraints of the simulated pods. */
enum SimulatedPodKind {
  PLAIN("plain", "{}"),
  NODE_AFFINITY(
      "node-affinity",
      """
      {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
        {"matchExpressions": [
          {"key": "topology.kubernetes.io/zone", "operator": "In", "values": ["zone-0", "zone-1"]}
        ]}
      ]}}}
      """),
  POD_ANTI_AFFINITY(
      "pod-anti-affinity",
      """
      {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": "kubernetes.io/hostname",
         "labelSelector": {"matchLabels": {"app": "pod-anti-affinity"}}}
      ]}}
      """);

  /** Selects only simulated nodes, and uses an image that does not exist. */
  private static final String TEMPLATE =
      """
      {"metadata": {"labels": {"app": "%1$s", "kontiki.simulated": "true"}},
       "spec": {
         "affinity": %2$s,
         "containers": [
           {"name": "main", "image": "kontiki.invalid/never-runs:1",
            "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}}
         ],
         "nodeSelector": {"kontiki.simulated": "true"},
         "tolerations": [{"key": "kontiki.simulated", "operator": "Exists"}]
       }}
      """;

  /** The value of {@code --kind}. */
  final String flagValue;

  private final String affinity;

  SimulatedPodKind(String flagValue, String affinity) {
    this.flagValue = flagValue;
    this.affinity = affinity;
  }

  /** Returns a new pod template with labels and spec, which the caller may modify. */
  JsonObject template() {
    return Json.parseObject(TEMPLATE.formatted(flagValue, affinity));
  }

  @Override
  public String toString() {
    return flagValue;
  }
}
