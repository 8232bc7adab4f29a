package kontiki.orchestrator.api.quota;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Matches objects against the scopes of a ResourceQuota, and checks that pods specify the resources
 * it requires (https://kubernetes.io/docs/concepts/policy/resource-quotas/#quota-scopes). Pure.
 */
public final class QuotaScopes {
  /** If a quota limits one of these resources, every container must specify it. */
  private static final Set<String> REQUIRED_RESOURCES =
      Set.of("cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory");

  private QuotaScopes() {}

  /** Returns whether an object matches all scopes of a quota spec. */
  public static boolean include(JsonObject quotaSpec, String resource, JsonObject object) {
    List<JsonObject> selectors = new ArrayList<>();
    for (String scope : quotaSpec.strings("scopes")) {
      selectors.add(JsonObject.of("scopeName", scope, "operator", "Exists"));
    }
    selectors.addAll(quotaSpec.objectOrEmpty("scopeSelector").objects("matchExpressions"));
    if (selectors.isEmpty()) {
      return true;
    }
    return switch (resource) {
      case QuotaUsage.PODS ->
          selectors.stream().allMatch(each -> matches(each, object.objectOrEmpty("spec")));
      case QuotaUsage.CLAIMS -> {
        Set<String> classes = attributesClasses(object);
        yield selectors.stream().allMatch(each -> matchesAny(each, classes));
      }
      default -> false;
    };
  }

  /** Returns the requested, current and target VolumeAttributesClass names of a PVC. */
  private static Set<String> attributesClasses(JsonObject claim) {
    Set<String> names = new TreeSet<>();
    names.add(claim.stringOrEmpty("spec", "volumeAttributesClassName"));
    names.add(claim.stringOrEmpty("status", "currentVolumeAttributesClassName"));
    names.add(
        claim.stringOrEmpty("status", "modifyVolumeStatus", "targetVolumeAttributesClassName"));
    names.remove("");
    return names;
  }

  private static boolean matchesAny(JsonObject selector, Set<String> classes) {
    return selector.string("scopeName", "").equals("VolumeAttributesClass")
        && (classes.isEmpty()
            ? matchesClass(selector, "")
            : classes.stream().anyMatch(each -> matchesClass(selector, each)));
  }

  private static boolean matches(JsonObject selector, JsonObject podSpec) {
    return switch (selector.string("scopeName", "")) {
      case "Terminating" -> podSpec.integer("activeDeadlineSeconds") != null;
      case "NotTerminating" -> podSpec.integer("activeDeadlineSeconds") == null;
      case "BestEffort" -> isBestEffort(podSpec);
      case "NotBestEffort" -> !isBestEffort(podSpec);
      case "PriorityClass" -> matchesClass(selector, podSpec.string("priorityClassName", ""));
      case "CrossNamespacePodAffinity" -> usesCrossNamespaceAffinity(podSpec);
      default -> false;
    };
  }

  private static boolean matchesClass(JsonObject selector, String name) {
    List<String> values = selector.strings("values");
    return switch (selector.string("operator", "")) {
      case "Exists" -> !name.isEmpty();
      case "DoesNotExist" -> name.isEmpty();
      case "In" -> !name.isEmpty() && values.contains(name);
      case "NotIn" -> !values.contains(name);
      default -> false;
    };
  }

  private static boolean isBestEffort(JsonObject podSpec) {
    List<JsonObject> resourceHolders = new ArrayList<>(podSpec.objects("containers"));
    resourceHolders.addAll(podSpec.objects("initContainers"));
    resourceHolders.add(podSpec);
    for (JsonObject each : resourceHolders) {
      for (String field : List.of("requests", "limits")) {
        Amounts amounts = PodAmounts.of(each, field);
        for (String name : List.of("cpu", "memory")) {
          Quantity amount = amounts.get(name);
          if (amount != null && !amount.isZero()) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private static boolean usesCrossNamespaceAffinity(JsonObject podSpec) {
    for (String kind : List.of("podAffinity", "podAntiAffinity")) {
      JsonObject affinity = podSpec.objectOrEmpty("affinity", kind);
      List<JsonObject> terms =
          new ArrayList<>(affinity.objects("requiredDuringSchedulingIgnoredDuringExecution"));
      affinity
          .objects("preferredDuringSchedulingIgnoredDuringExecution")
          .forEach(each -> terms.add(each.objectOrEmpty("podAffinityTerm")));
      for (JsonObject term : terms) {
        if (!term.strings("namespaces").isEmpty() || term.object("namespaceSelector") != null) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Lists the resources that a quota limits but a pod's containers do not specify, such as {@code
   * limits.cpu for: a,b; requests.cpu for: a}. Returns an empty string if none are missing.
   */
  public static String missing(Set<String> limited, JsonObject podSpec) {
    Map<String, Set<String>> missing = new TreeMap<>();
    List<JsonObject> containers = new ArrayList<>(podSpec.objects("containers"));
    containers.addAll(podSpec.objects("initContainers"));
    Amounts podLevel = specifiedResources(podSpec);
    for (JsonObject container : containers) {
      Amounts specified = specifiedResources(container);
      for (String name : limited) {
        if (REQUIRED_RESOURCES.contains(name) && !specified.has(name) && !podLevel.has(name)) {
          missing.computeIfAbsent(name, n -> new TreeSet<>()).add(container.string("name", ""));
        }
      }
    }
    List<String> parts = new ArrayList<>();
    missing.forEach(
        (name, containerNames) -> parts.add(name + " for: " + String.join(",", containerNames)));
    return String.join("; ", parts);
  }

  private static Amounts specifiedResources(JsonObject container) {
    return QuotaUsage.computeUsage(
        PodAmounts.of(container, "requests"), PodAmounts.of(container, "limits"));
  }
}
