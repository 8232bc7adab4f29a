package kontiki.orchestrator.scheduler.profile;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Computes a profile's plugins from the defaults and the enabled and disabled lists of each
 * extension point. Preparatory extension points such as preFilter cannot be configured separately.
 * Not thread-safe.
 */
final class PluginChoice {
  private static final String ALL = "*";
  private static final String PREEMPTION = "DefaultPreemption";
  private static final Set<String> FILTERS =
      Set.of(
          "NodeUnschedulable",
          "NodeName",
          "TaintToleration",
          "NodeAffinity",
          "NodePorts",
          "NodeResourcesFit",
          "VolumeRestrictions",
          "NodeVolumeLimits",
          "VolumeBinding",
          "VolumeZone",
          "DynamicResources",
          "PodTopologySpread",
          "InterPodAffinity");
  private static final Map<String, Integer> SCORERS =
      Map.of(
          "TaintToleration", 3,
          "NodeAffinity", 2,
          "NodeResourcesFit", 1,
          "PodTopologySpread", 2,
          "InterPodAffinity", 2,
          "NodeResourcesBalancedAllocation", 1,
          "ImageLocality", 1);

  /** Also enabled by default, but built into the scheduler rather than implemented as plugins. */
  private static final Set<String> OTHERS =
      Set.of("SchedulingGates", "PrioritySort", "DefaultBinder");

  private static final List<String> STEPS = List.of("multiPoint", "filter", "score", "postFilter");
  private static final List<String> QUIET_STEPS =
      List.of(
          "preEnqueue",
          "queueSort",
          "preFilter",
          "preScore",
          "reserve",
          "permit",
          "preBind",
          "bind",
          "postBind");

  private final Set<String> filters = new LinkedHashSet<>(FILTERS);
  private final Map<String, Integer> weights = new LinkedHashMap<>(SCORERS);
  private boolean preempts = true;

  /**
   * @param at the field path in the file, for error messages
   */
  void read(JsonObject plugins, String at) {
    List<String> known = new ArrayList<>(STEPS);
    known.addAll(QUIET_STEPS);
    SchedulerFile.onlyKnows(plugins, at, known);
    for (String step : plugins.keys()) {
      JsonObject said = plugins.ensureObject(step);
      String place = at + "." + step;
      SchedulerFile.onlyKnows(said, place, List.of("enabled", "disabled"));
      for (JsonObject one : said.objects("disabled")) {
        disable(step, name(one, place + ".disabled", true));
      }
      for (JsonObject one : said.objects("enabled")) {
        enable(step, name(one, place + ".enabled", false), one.integer("weight", 0), place);
      }
    }
  }

  private static String name(JsonObject one, String at, boolean mayBeAll) {
    SchedulerFile.onlyKnows(one, at, List.of("name", "weight"));
    String name = one.string("name", "");
    boolean known =
        FILTERS.contains(name)
            || SCORERS.containsKey(name)
            || OTHERS.contains(name)
            || name.equals(PREEMPTION)
            || (mayBeAll && name.equals(ALL));
    if (!known) {
      throw SchedulerFile.wrong(at, "unknown plugin \"" + name + "\"");
    }
    return name;
  }

  private void disable(String step, String name) {
    boolean all = name.equals(ALL);
    if (step.equals("multiPoint") || step.equals("filter")) {
      filters.removeIf(filter -> all || filter.equals(name));
    }
    if (step.equals("multiPoint") || step.equals("score")) {
      weights.keySet().removeIf(scorer -> all || scorer.equals(name));
    }
    if ((step.equals("multiPoint") || step.equals("postFilter"))
        && (all || name.equals(PREEMPTION))) {
      preempts = false;
    }
  }

  private void enable(String step, String name, long weight, String at) {
    if (weight < 0 || weight > Integer.MAX_VALUE / 100) {
      throw SchedulerFile.wrong(at + ".enabled", "the weight of " + name + " is out of range");
    }
    if ((step.equals("multiPoint") || step.equals("filter")) && FILTERS.contains(name)) {
      filters.add(name);
    }
    if ((step.equals("multiPoint") || step.equals("score")) && SCORERS.containsKey(name)) {
      weights.put(name, (int) Math.max(1, weight));
    }
    preempts |= !QUIET_STEPS.contains(step) && name.equals(PREEMPTION);
  }

  Profile profile(String name, int percentage, Profile.Settings settings) {
    return new Profile(name, filters, weights, preempts, percentage, settings);
  }
}
