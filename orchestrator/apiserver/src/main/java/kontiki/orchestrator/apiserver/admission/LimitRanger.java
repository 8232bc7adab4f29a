package kontiki.orchestrator.apiserver.admission;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/**
 * Applies the default requests and limits of a namespace's LimitRanges to containers, and rejects
 * pods and PVCs that violate the ranges (https://kubernetes.io/docs/concepts/policy/limit-range/).
 */
public final class LimitRanger implements AdmissionPlugin {
  static final String ANNOTATION = "kubernetes.io/limit-ranger";

  private static final List<String> CONTAINERS = List.of("containers", "initContainers");

  private final StoredResource ranges;

  public LimitRanger(StoredResource ranges) {
    this.ranges = ranges;
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.object();
    if (pod != null && setsPodResources(request)) {
      for (CachedObject range : ranges(request.call())) {
        applyDefaults(pod, items(range.tree()));
      }
    }
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject object = request.object();
    boolean isClaim = request.isMainResource("", "persistentvolumeclaims");
    if (object == null || !(isClaim || setsPodResources(request))) {
      return;
    }
    ResourceCall call = request.call();
    for (CachedObject range : ranges(call)) {
      List<JsonObject> items = items(range.tree());
      Set<String> problems = isClaim ? claimProblems(object, items) : podProblems(object, items);
      if (!problems.isEmpty()) {
        String all = String.join(", ", problems);
        throw call.forbidden(problems.size() == 1 ? all : "[" + all + "]");
      }
    }
  }

  /** Returns whether the request creates or resizes a pod. No other update can change resources. */
  private static boolean setsPodResources(AdmissionRequest request) {
    return switch (request.operation()) {
      case CREATE -> request.isMainResource("", "pods");
      case UPDATE ->
          request.isForResource("", "pods") && request.call().subresource().equals("resize");
      case DELETE, CONNECT -> false;
    };
  }

  private List<CachedObject> ranges(ResourceCall call) {
    return ranges.cache().snapshot(call.namespace() + "/").objects();
  }

  private static List<JsonObject> items(JsonObject range) {
    return range.objectOrEmpty("spec").objects("limits");
  }

  /** Sets missing requests and limits on each container and records them in a pod annotation. */
  static void applyDefaults(JsonObject pod, List<JsonObject> items) {
    Amounts requests = Amounts.NONE;
    Amounts limits = Amounts.NONE;
    for (JsonObject item : items) {
      if (item.string("type", "").equals("Container")) {
        requests = Amounts.of(item.object("defaultRequest")).orElse(requests);
        limits = Amounts.of(item.object("default")).orElse(limits);
      }
    }
    List<String> notes = new ArrayList<>();
    JsonObject spec = pod.ensureObject("spec");
    for (String list : CONTAINERS) {
      String kind = list.equals("containers") ? "container " : "init container ";
      for (JsonObject container : spec.objects(list)) {
        String label = kind + container.string("name", "");
        applyDefaults(container, "requests", requests, " request for " + label, notes);
        applyDefaults(container, "limits", limits, " limit for " + label, notes);
      }
    }
    if (!notes.isEmpty()) {
      pod.ensureObject("metadata")
          .ensureObject("annotations")
          .put(ANNOTATION, "LimitRanger plugin set: " + String.join("; ", notes));
    }
  }

  private static void applyDefaults(
      JsonObject container, String field, Amounts defaults, String note, List<String> notes) {
    Amounts present = PodAmounts.of(container, field);
    Amounts missing = defaults.only(name -> !present.has(name));
    if (!missing.isEmpty()) {
      JsonObject target = container.ensureObject("resources").ensureObject(field);
      missing.toTree().forEach(target::put);
      notes.add(String.join(", ", missing.names()) + note);
    }
  }

  static Set<String> podProblems(JsonObject pod, List<JsonObject> items) {
    Set<String> problems = new LinkedHashSet<>();
    JsonObject spec = pod.ensureObject("spec");
    for (JsonObject item : items) {
      switch (item.string("type", "")) {
        case "Container" -> {
          for (String list : CONTAINERS) {
            for (JsonObject each : spec.objects(list)) {
              Amounts requests = PodAmounts.of(each, "requests");
              check(item, requests, PodAmounts.of(each, "limits"), problems);
            }
          }
        }
        case "Pod" -> check(item, PodAmounts.requests(spec), PodAmounts.limits(spec), problems);
        default -> {
          // Other types apply to PVCs.
        }
      }
    }
    return problems;
  }

  /** PVCs have requests but no limits. */
  static Set<String> claimProblems(JsonObject claim, List<JsonObject> items) {
    Set<String> problems = new LinkedHashSet<>();
    Amounts requests = Amounts.of(claim.objectAt("spec", "resources", "requests"));
    for (JsonObject item : items) {
      if (item.string("type", "").equals("PersistentVolumeClaim")) {
        LimitCheck bound = new LimitCheck("PersistentVolumeClaim", requests, Amounts.NONE);
        checkEach(item.object("min"), bound::checkMin, problems);
        checkEach(item.object("max"), bound::checkMaxRequest, problems);
      }
    }
    return problems;
  }

  private static void check(
      JsonObject item, Amounts requests, Amounts limits, Set<String> problems) {
    LimitCheck bound = new LimitCheck(item.string("type", ""), requests, limits);
    checkEach(item.object("min"), bound::checkMin, problems);
    checkEach(item.object("max"), bound::checkMax, problems);
    checkEach(item.object("maxLimitRequestRatio"), bound::checkRatio, problems);
  }

  private static void checkEach(
      @Nullable JsonObject constraints,
      BiFunction<String, Quantity, String> check,
      Set<String> problems) {
    Amounts.of(constraints)
        .byName()
        .forEach((name, value) -> problems.add(check.apply(name, value)));
    problems.remove("");
  }

  /**
   * Checks requests and limits against one constraint. Each check returns a message, or an empty
   * string if it passes.
   */
  private record LimitCheck(String type, Amounts requests, Amounts limits) {

    String checkMin(String name, Quantity min) {
      String rule = "minimum " + name + " usage per " + type + " is " + min;
      Quantity request = requests.get(name);
      Quantity limit = limits.get(name);
      if (request == null) {
        return rule + ".  No request is specified";
      }
      if (request.compareTo(min) < 0) {
        return rule + ", but request is " + request;
      }
      return limit != null && limit.compareTo(min) < 0 ? rule + ", but limit is " + limit : "";
    }

    String checkMax(String name, Quantity max) {
      String rule = maxMessage(name, max);
      Quantity limit = limits.get(name);
      if (limit == null) {
        return rule + ".  No limit is specified";
      }
      if (limit.compareTo(max) > 0) {
        return rule + ", but limit is " + limit;
      }
      return requests.has(name) ? checkMaxRequest(name, max) : "";
    }

    String checkMaxRequest(String name, Quantity max) {
      Quantity request = requests.get(name);
      if (request == null) {
        return maxMessage(name, max) + ".  No request is specified";
      }
      return request.compareTo(max) > 0
          ? maxMessage(name, max) + ", but request is " + request
          : "";
    }

    private String maxMessage(String name, Quantity max) {
      return "maximum " + name + " usage per " + type + " is " + max;
    }

    String checkRatio(String name, Quantity ratio) {
      String rule = name + " max limit to request ratio per " + type + " is " + ratio;
      Quantity request = requests.get(name);
      Quantity limit = limits.get(name);
      if (request == null || request.isZero()) {
        return rule + ", but no request is specified or request is 0";
      }
      if (limit == null || limit.isZero()) {
        return rule + ", but no limit is specified or limit is 0";
      }
      double provided = limit.value().doubleValue() / request.value().doubleValue();
      return limit.value().compareTo(ratio.value().multiply(request.value())) > 0
          ? rule + String.format(Locale.ROOT, ", but provided ratio is %f", provided)
          : "";
    }
  }
}
