package kontiki.orchestrator.scheduler.profile;

import static kontiki.orchestrator.scheduler.profile.SchedulerFile.onlyKnows;
import static kontiki.orchestrator.scheduler.profile.SchedulerFile.wrong;

import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.scheduler.plugin.ResourceStrategy;
import org.jspecify.annotations.Nullable;

/** Parses the {@code pluginConfig} list of a profile. */
final class PluginSettings {
  private PluginSettings() {}

  static Profile.Settings read(List<JsonObject> plugins, String at) {
    Map<String, JsonObject> args = new LinkedHashMap<>();
    for (JsonObject one : plugins) {
      onlyKnows(one, at, List.of("name", "args"));
      JsonObject said = one.ensureObject("args");
      said.remove("apiVersion");
      said.remove("kind");
      args.put(one.string("name", ""), said);
    }
    JsonObject fit = take(args, "NodeResourcesFit");
    onlyKnows(fit, at, List.of("ignoredResources", "ignoredResourceGroups", "scoringStrategy"));
    Set<String> ignored = new HashSet<>(fit.strings("ignoredResources"));
    ignored.addAll(fit.strings("ignoredResourceGroups"));
    JsonObject balanced = take(args, "NodeResourcesBalancedAllocation");
    onlyKnows(balanced, at, List.of("resources"));
    JsonObject spread = take(args, "PodTopologySpread");
    onlyKnows(spread, at, List.of("defaultConstraints", "defaultingType"));
    JsonObject affinity = take(args, "NodeAffinity");
    onlyKnows(affinity, at, List.of("addedAffinity"));
    JsonObject neighbours = take(args, "InterPodAffinity");
    onlyKnows(
        neighbours, at, List.of("hardPodAffinityWeight", "ignorePreferredTermsOfExistingPods"));
    JsonObject preemption = take(args, "DefaultPreemption");
    onlyKnows(preemption, at, List.of("minCandidateNodesPercentage", "minCandidateNodesAbsolute"));
    // The bind timeout does not apply, because the scheduler does not block on volume binding.
    args.remove("VolumeBinding");
    if (!args.isEmpty()) {
      throw wrong(at, "unknown or non-configurable plugins " + args.keySet());
    }
    JsonObject added = affinity.object("addedAffinity");
    return new Profile.Settings(
        strategy(fit.object("scoringStrategy"), at + ".scoringStrategy"),
        ignored,
        weights(balanced.objects("resources"), at).keySet(),
        "List".equals(spread.string("defaultingType", "System"))
            ? spread.objects("defaultConstraints").stream()
                .map(one -> model(one, TopologySpreadConstraint.class))
                .toList()
            : null,
        added == null ? null : model(added, NodeAffinity.class),
        new Profile.Neighbours(
            Math.clamp(neighbours.integer("hardPodAffinityWeight", 1), 0, 100),
            neighbours.bool("ignorePreferredTermsOfExistingPods")),
        new Profile.Candidates(
            Math.clamp(preemption.integer("minCandidateNodesPercentage", 10), 0, 100),
            Math.clamp(preemption.integer("minCandidateNodesAbsolute", 100), 1, 100_000)));
  }

  private static JsonObject take(Map<String, JsonObject> args, String plugin) {
    JsonObject found = args.remove(plugin);
    return found == null ? new JsonObject() : found;
  }

  private static <T> T model(JsonObject object, Class<T> type) {
    return Json.read(kontiki.orchestrator.api.tree.Json.write(object), type);
  }

  private static ResourceStrategy strategy(@Nullable JsonObject strategy, String at) {
    if (strategy == null) {
      return ResourceStrategy.LEAST_ALLOCATED;
    }
    onlyKnows(strategy, at, List.of("type", "resources", "requestedToCapacityRatio"));
    Map<String, Integer> weights = weights(strategy.objects("resources"), at + ".resources");
    return switch (strategy.string("type", "LeastAllocated")) {
      case "LeastAllocated" -> ResourceStrategy.least(weights);
      case "MostAllocated" -> ResourceStrategy.most(weights);
      case "RequestedToCapacityRatio" ->
          new ResourceStrategy(
              shape(strategy.ensureObject("requestedToCapacityRatio"), at + ".shape"), weights);
      default ->
          throw wrong(
              at + ".type", "must be LeastAllocated, MostAllocated or RequestedToCapacityRatio");
    };
  }

  /** Parses the shape, whose scores range from 0 to 10 in the file. */
  private static List<ResourceStrategy.Point> shape(JsonObject ratio, String at) {
    List<ResourceStrategy.Point> shape = new ArrayList<>();
    long before = -1;
    for (JsonObject point : ratio.objects("shape")) {
      long use = point.integer("utilization", 0);
      long score = point.integer("score", 0);
      if (use <= before || use > 100 || score < 0 || score > 10) {
        throw wrong(
            at, "utilization must be increasing and between 0 and 100, and score between 0 and 10");
      }
      before = use;
      shape.add(new ResourceStrategy.Point((int) use, (int) score * 10));
    }
    if (shape.isEmpty()) {
      throw wrong(at, "at least one point is required");
    }
    return shape;
  }

  /** Defaults to equal weights for CPU and memory. */
  private static Map<String, Integer> weights(List<JsonObject> resources, String at) {
    Map<String, Integer> weights = new LinkedHashMap<>();
    for (JsonObject one : resources) {
      long weight = one.integer("weight", 1);
      if (one.string("name", "").isEmpty() || weight < 1 || weight > 100) {
        throw wrong(at, "a resource needs a name and a weight from 1 to 100");
      }
      weights.put(one.string("name", ""), (int) weight);
    }
    return weights.isEmpty() ? Map.of("cpu", 1, "memory", 1) : weights;
  }
}
