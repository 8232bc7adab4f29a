package kontiki.orchestrator.apiserver.admission;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.Failures;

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
  public String name() {
    return "LimitRanger";
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.object();
    if (pod != null && isPod(request)) {
      for (CachedObject range : ranges(request.call())) {
        fill(pod, items(range.tree()));
      }
    }
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject object = request.object();
    boolean isClaim = request.isMain("", "persistentvolumeclaims");
    if (object == null || !(isClaim || isPod(request))) {
      return;
    }
    Call call = request.call();
    for (CachedObject range : ranges(call)) {
      List<JsonObject> items = items(range.tree());
      Set<String> problems = isClaim ? claimProblems(object, items) : podProblems(object, items);
      if (!problems.isEmpty()) {
        String all = String.join(", ", problems);
        throw Failures.forbidden(
            "", call.type().plural(), call.name(), problems.size() == 1 ? all : "[" + all + "]");
      }
    }
  }

  /**
   * Returns whether the request creates or resizes a pod. An ordinary update cannot change
   * resources.
   */
  private static boolean isPod(AdmissionRequest request) {
    return switch (request.operation()) {
      case CREATE -> request.isMain("", "pods");
      case UPDATE -> request.isOf("", "pods") && request.call().subresource().equals("resize");
      case DELETE, CONNECT -> false;
    };
  }

  private List<CachedObject> ranges(Call call) {
    return ranges.cache().snapshot(call.namespace() + "/").objects();
  }

  private static List<JsonObject> items(JsonObject range) {
    JsonObject spec = range.object("spec");
    return spec == null ? List.of() : spec.objects("limits");
  }

  /** Sets missing requests and limits on each container and records them in a pod annotation. */
  static void fill(JsonObject pod, List<JsonObject> items) {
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
        String who = kind + container.string("name", "");
        fill(container, "requests", requests, " request for " + who, notes);
        fill(container, "limits", limits, " limit for " + who, notes);
      }
    }
    if (!notes.isEmpty()) {
      pod.ensureObject("metadata")
          .ensureObject("annotations")
          .put(ANNOTATION, "LimitRanger plugin set: " + String.join("; ", notes));
    }
  }

  private static void fill(
      JsonObject container, String which, Amounts defaults, String note, List<String> notes) {
    Amounts present = PodAmounts.of(container, which);
    Amounts missing = defaults.only(name -> !present.has(name));
    if (!missing.isEmpty()) {
      JsonObject target = container.ensureObject("resources").ensureObject(which);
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
        Bound bound = new Bound("PersistentVolumeClaim", requests, Amounts.NONE);
        Amounts.of(item.object("min"))
            .byName()
            .forEach((name, least) -> add(problems, bound.below(name, least)));
        Amounts.of(item.object("max"))
            .byName()
            .forEach((name, most) -> add(problems, bound.requestAbove(name, most)));
      }
    }
    return problems;
  }

  private static void check(
      JsonObject item, Amounts requests, Amounts limits, Set<String> problems) {
    Bound bound = new Bound(item.string("type", ""), requests, limits);
    Amounts.of(item.object("min"))
        .byName()
        .forEach((name, least) -> add(problems, bound.below(name, least)));
    Amounts.of(item.object("max"))
        .byName()
        .forEach((name, most) -> add(problems, bound.above(name, most)));
    Amounts.of(item.object("maxLimitRequestRatio"))
        .byName()
        .forEach((name, ratio) -> add(problems, bound.stretched(name, ratio)));
  }

  private static void add(Set<String> problems, String problem) {
    if (!problem.isEmpty()) {
      problems.add(problem);
    }
  }

  /**
   * Checks requests and limits against one constraint. Each check returns a message, or an empty
   * string if it passes.
   */
  private record Bound(String type, Amounts requests, Amounts limits) {

    String below(String name, Quantity least) {
      String rule = "minimum " + name + " usage per " + type + " is " + least;
      Quantity request = requests.get(name);
      Quantity limit = limits.get(name);
      if (request == null) {
        return rule + ".  No request is specified";
      }
      if (request.compareTo(least) < 0) {
        return rule + ", but request is " + request;
      }
      return limit != null && limit.compareTo(least) < 0 ? rule + ", but limit is " + limit : "";
    }

    String above(String name, Quantity most) {
      String rule = maximum(name, most);
      Quantity limit = limits.get(name);
      if (limit == null) {
        return rule + ".  No limit is specified";
      }
      if (limit.compareTo(most) > 0) {
        return rule + ", but limit is " + limit;
      }
      return requests.has(name) ? requestAbove(name, most) : "";
    }

    String requestAbove(String name, Quantity most) {
      Quantity request = requests.get(name);
      if (request == null) {
        return maximum(name, most) + ".  No request is specified";
      }
      return request.compareTo(most) > 0 ? maximum(name, most) + ", but request is " + request : "";
    }

    private String maximum(String name, Quantity most) {
      return "maximum " + name + " usage per " + type + " is " + most;
    }

    String stretched(String name, Quantity ratio) {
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
