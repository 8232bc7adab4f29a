package kontiki.orchestrator.api.quota;

import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Computes a pod's effective requests and limits (KEP-753, KEP-2837). This is the larger of the sum
 * of its containers and sidecars, and any init container plus the sidecars started before it.
 * Pod-level resources override the computed value. Pure.
 */
public final class PodAmounts {
  private static final Set<String> OF_POD = Set.of("cpu", "memory");

  private PodAmounts() {}

  /** Returns whether a resource can be specified at the pod level. */
  public static boolean isOfPods(String name) {
    return OF_POD.contains(name) || name.startsWith("hugepages-");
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
  public static Amounts of(JsonObject container, String which) {
    return Amounts.of(container.objectAt("resources", which));
  }

  private static Amounts total(JsonObject spec, String which) {
    return of(spec, which).only(PodAmounts::isOfPods).orElse(ofContainers(spec, which));
  }

  /** Returns the effective requests or limits of the containers, ignoring pod-level resources. */
  public static Amounts ofContainers(JsonObject spec, String which) {
    Amounts together = Amounts.NONE;
    for (JsonObject container : spec.objects("containers")) {
      together = together.plus(of(container, which));
    }
    Amounts sidecars = Amounts.NONE;
    Amounts starting = Amounts.NONE;
    for (JsonObject container : spec.objects("initContainers")) {
      Amounts own = of(container, which);
      if (container.string("restartPolicy", "").equals("Always")) {
        together = together.plus(own);
        sidecars = sidecars.plus(own);
        starting = starting.max(sidecars);
      } else {
        starting = starting.max(sidecars.plus(own));
      }
    }
    return together.max(starting);
  }
}
