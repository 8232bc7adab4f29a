package kontiki.orchestrator.api.quota;

import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Computes a pod's effective requests and limits (KEP-753, KEP-2837). This is the larger of the sum
 * of its containers and sidecars, and any init container plus the sidecars started before it.
 * Pod-level resources override the computed value. Pure.
 */
public final class PodAmounts {
  private static final Set<String> POD_LEVEL_RESOURCES = Set.of("cpu", "memory");

  private PodAmounts() {}

  /** Returns whether a resource can be specified at the pod level. */
  public static boolean isPodLevelResource(String name) {
    return POD_LEVEL_RESOURCES.contains(name) || name.startsWith("hugepages-");
  }

  /** Returns the effective requests of a pod spec, excluding overhead. */
  public static Amounts requests(JsonObject spec) {
    return total(spec, "requests");
  }

  /** Returns the effective limits of a pod spec, excluding overhead. */
  public static Amounts limits(JsonObject spec) {
    return total(spec, "limits");
  }

  /** Returns the pod overhead, which the container runtime uses in addition to the containers. */
  public static Amounts overhead(JsonObject spec) {
    return Amounts.of(spec.object("overhead"));
  }

  /** Returns the {@code requests} or {@code limits} set directly on a container or pod spec. */
  public static Amounts of(JsonObject container, String field) {
    return Amounts.of(container.objectAt("resources", field));
  }

  private static Amounts total(JsonObject spec, String field) {
    return of(spec, field).only(PodAmounts::isPodLevelResource).orElse(ofContainers(spec, field));
  }

  /** Returns the effective requests or limits of the containers, ignoring pod-level resources. */
  public static Amounts ofContainers(JsonObject spec, String field) {
    Amounts running = Amounts.NONE;
    for (JsonObject container : spec.objects("containers")) {
      running = running.plus(of(container, field));
    }
    Amounts sidecars = Amounts.NONE;
    Amounts initPeak = Amounts.NONE;
    for (JsonObject container : spec.objects("initContainers")) {
      Amounts resources = of(container, field);
      if (container.string("restartPolicy", "").equals("Always")) {
        running = running.plus(resources);
        sidecars = sidecars.plus(resources);
        initPeak = initPeak.max(sidecars);
      } else {
        initPeak = initPeak.max(sidecars.plus(resources));
      }
    }
    return running.max(initPeak);
  }
}
