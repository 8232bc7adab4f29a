package kontiki.orchestrator.scheduler;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.PodLimits;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.plugin.BalancedAllocation;
import kontiki.orchestrator.scheduler.plugin.ClusterChange;
import kontiki.orchestrator.scheduler.plugin.DynamicResources;
import kontiki.orchestrator.scheduler.plugin.FilterPlugin;
import kontiki.orchestrator.scheduler.plugin.ImageLocality;
import kontiki.orchestrator.scheduler.plugin.InterPodAffinity;
import kontiki.orchestrator.scheduler.plugin.NodeAffinityRule;
import kontiki.orchestrator.scheduler.plugin.NodeName;
import kontiki.orchestrator.scheduler.plugin.NodePorts;
import kontiki.orchestrator.scheduler.plugin.NodeResourcesFit;
import kontiki.orchestrator.scheduler.plugin.NodeUnschedulable;
import kontiki.orchestrator.scheduler.plugin.NodeVolumeLimits;
import kontiki.orchestrator.scheduler.plugin.PodTopologySpread;
import kontiki.orchestrator.scheduler.plugin.ScorePlugin;
import kontiki.orchestrator.scheduler.plugin.TaintToleration;
import kontiki.orchestrator.scheduler.plugin.Verdict;
import kontiki.orchestrator.scheduler.plugin.VolumeBinding;
import kontiki.orchestrator.scheduler.plugin.VolumeRestrictions;
import kontiki.orchestrator.scheduler.plugin.VolumeZone;
import kontiki.orchestrator.scheduler.profile.Profile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects a node for a pod: runs the filter plugins, then picks the highest sum of weighted scores.
 * Pure except for random tie-breaking. In a large cluster, filtering stops once enough feasible
 * nodes are found, and the next pod starts from that position. If no node fits, preemption is
 * attempted.
 */
public final class Placement {
  /** In a cluster of up to this size, all nodes are evaluated. */
  static final int LEAST_NODES = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Placement.class);
  private static final int LEAST_PERCENT = 5;

  private static final Snapshot NO_CLUSTER =
      new Snapshot(List.of(), Map.of(), _ -> Optional.empty());

  private final Profile profile;
  private final List<FilterPlugin> filters;

  /** The filters that depend only on the pod and a single node. */
  private final List<FilterPlugin> local;

  private final List<ScorePlugin> scorers;
  private final Preemption preemption;
  private int start;

  /** Uses the default plugins of kube-scheduler. */
  public Placement() {
    this(Profile.of(Profile.DEFAULT_NAME));
  }

  /** Uses the plugins enabled in a profile, in the scheduling framework's order. */
  public Placement(Profile profile) {
    Profile.Settings settings = profile.settings();
    NodeUnschedulable cordons = new NodeUnschedulable();
    TaintToleration taints = new TaintToleration();
    NodeAffinityRule affinity = new NodeAffinityRule(settings.affinity());
    NodeResourcesFit resources = new NodeResourcesFit(settings.fit(), settings.ignored());
    PodTopologySpread spread = new PodTopologySpread(settings.spread());
    InterPodAffinity pods =
        new InterPodAffinity(
            settings.neighbours().required(), settings.neighbours().ignoresPresent());
    this.profile = profile;
    this.filters =
        Stream.of(
                cordons,
                new NodeName(),
                taints,
                affinity,
                new NodePorts(),
                resources,
                new VolumeRestrictions(),
                new NodeVolumeLimits(),
                new VolumeBinding(),
                new VolumeZone(),
                new DynamicResources(),
                spread,
                pods)
            .filter(plugin -> profile.filters().contains(plugin.name()))
            .toList();
    this.local =
        Stream.<FilterPlugin>of(cordons, taints, affinity, resources)
            .filter(filters::contains)
            .toList();
    this.scorers =
        Stream.of(
                taints,
                affinity,
                resources,
                spread,
                pods,
                new BalancedAllocation(settings.balanced()),
                new ImageLocality())
            .filter(plugin -> profile.weights().containsKey(plugin.name()))
            .toList();
    this.preemption = new Preemption(filters, settings.candidates());
  }

  /** Returns the events after which pods rejected by these plugins should be retried. */
  public Set<ClusterChange> helpedBy(Set<String> plugins) {
    Set<ClusterChange> out = new LinkedHashSet<>();
    for (FilterPlugin filter : filters) {
      if (plugins.contains(filter.name())) {
        out.addAll(filter.helpedBy());
      }
    }
    return out;
  }

  /** Returns the queueing hints for a pod rejected by these plugins. */
  Hints hints(PodInfo pod, Set<String> plugins) {
    Set<ClusterChange> changes = helpedBy(plugins);
    // If deleting a node can help, so can a change to a node on which the pod cannot run.
    List<FilterPlugin> asked = changes.contains(ClusterChange.NODE_GONE) ? List.of() : local;
    return new Hints(
        changes, asked.stream().map(filter -> filter.prepare(pod, NO_CLUSTER)).toList());
  }

  /** Finds a node for the pod. */
  public Decision decide(PodInfo pod, Snapshot snapshot, RandomGenerator random) {
    List<NodeInfo> nodes = snapshot.nodes();
    if (nodes.isEmpty()) {
      return new Decision.Unschedulable("no nodes available to schedule pods", Set.of("NodeName"));
    }
    Optional<String> violation = PodLimits.violation(pod.pod());
    if (violation.isPresent()) {
      return new Decision.Unschedulable(violation.get(), Set.of());
    }
    Fitting fitting = new Fitting(filters, pod, snapshot);
    int promised = indexOf(snapshot.promisedTo(pod), nodes);
    if (promised >= 0 && fitting.test(promised) == null) {
      return new Decision.Placed(nodes.get(promised).name(), 1);
    }
    Reasons reasons = new Reasons();
    Set<String> refusing = new TreeSet<>();
    BitSet curable = new BitSet();
    List<NodeInfo> feasible = new ArrayList<>();
    int enough = enough(nodes.size());
    int looked = 0;
    for (; looked < nodes.size() && feasible.size() < enough; looked++) {
      int index = (start + looked) % nodes.size();
      Fitting.Refusal refusal = fitting.test(index);
      if (refusal == null) {
        feasible.add(nodes.get(index));
      } else {
        reasons.add(refusal.verdict());
        refusing.add(refusal.filter().name());
        curable.set(index, refusal.verdict().resolvable());
      }
    }
    start = (start + looked) % nodes.size();
    if (feasible.isEmpty()) {
      Preemption.Outcome outcome =
          profile.preempts()
              ? preemption.choose(pod, snapshot, curable, random)
              : new Preemption.Outcome(null, "");
      return refused(reasons.message(nodes.size()), refusing, outcome);
    }
    NodeInfo best = feasible.size() == 1 ? feasible.get(0) : best(pod, snapshot, feasible, random);
    return new Decision.Placed(best.name(), feasible.size());
  }

  /** Returns every rejection reason of every node, grouping nodes with identical reasons. */
  List<Explanation.Group> refusals(PodInfo pod, Snapshot snapshot) {
    Map<List<Explanation.Reason>, List<String>> groups = new LinkedHashMap<>();
    List<FilterPlugin.NodeTest> tests =
        filters.stream().map(filter -> filter.prepare(pod, snapshot)).toList();
    for (NodeInfo node : snapshot.nodes()) {
      List<Explanation.Reason> reasons = new ArrayList<>();
      for (int i = 0; i < tests.size(); i++) {
        if (Fitting.verdict(filters.get(i), tests.get(i), node)
            instanceof Verdict.Refused refused) {
          String plugin = filters.get(i).name();
          refused.reasons().forEach(text -> reasons.add(new Explanation.Reason(plugin, text)));
        }
      }
      if (!reasons.isEmpty()) {
        groups.computeIfAbsent(reasons, key -> new ArrayList<>()).add(node.name());
      }
    }
    return groups.entrySet().stream()
        .map(group -> new Explanation.Group(group.getKey(), group.getValue()))
        .toList();
  }

  /** Returns every feasible node with its score from each plugin, best first. */
  List<Explanation.Place> places(PodInfo pod, Snapshot snapshot) {
    Fitting fitting = new Fitting(filters, pod, snapshot);
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 0; i < snapshot.nodes().size(); i++) {
      if (fitting.test(i) == null) {
        nodes.add(snapshot.nodes().get(i));
      }
    }
    List<Map<String, Long>> points = new ArrayList<>();
    nodes.forEach(node -> points.add(new LinkedHashMap<>()));
    for (ScorePlugin scorer : nodes.isEmpty() ? List.<ScorePlugin>of() : scorers) {
      long[] scores = score(scorer, pod, snapshot, nodes);
      int weight = profile.weights().getOrDefault(scorer.name(), 0);
      for (int i = 0; i < scores.length; i++) {
        points.get(i).put(scorer.name(), scores[i] * weight);
      }
    }
    List<Explanation.Place> places = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      long total = points.get(i).values().stream().mapToLong(Long::longValue).sum();
      places.add(new Explanation.Place(nodes.get(i).name(), total, points.get(i)));
    }
    places.sort(Comparator.comparingLong(Explanation.Place::total).reversed());
    return places;
  }

  private static Decision refused(
      String message, Set<String> refusing, Preemption.Outcome preemption) {
    String more = preemption.message().isEmpty() ? "" : " preemption: " + preemption.message();
    Decision.Unschedulable now = new Decision.Unschedulable(message + more, refusing);
    Preemption.Candidate chosen = preemption.chosen();
    return chosen == null ? now : new Decision.Displacing(chosen.node(), chosen.victims(), now);
  }

  private static int indexOf(String name, List<NodeInfo> nodes) {
    for (int i = 0; !name.isEmpty() && i < nodes.size(); i++) {
      if (nodes.get(i).name().equals(name)) {
        return i;
      }
    }
    return -1;
  }

  private int enough(int nodes) {
    if (nodes <= LEAST_NODES) {
      return nodes;
    }
    int percent =
        profile.percentage() > 0 ? profile.percentage() : Math.max(LEAST_PERCENT, 50 - nodes / 125);
    return Math.max(LEAST_NODES, nodes * percent / 100);
  }

  /** Scores are only preferences, so a plugin that throws scores all nodes as zero. */
  private static long[] score(
      ScorePlugin scorer, PodInfo pod, Snapshot snapshot, List<NodeInfo> nodes) {
    try {
      return scorer.score(pod, snapshot, nodes);
    } catch (RuntimeException e) {
      LOG.error("pod={} plugin={} event=score-failed", pod.key(), scorer.name(), e);
      return new long[nodes.size()];
    }
  }

  private NodeInfo best(
      PodInfo pod, Snapshot snapshot, List<NodeInfo> feasible, RandomGenerator random) {
    long[] sums = new long[feasible.size()];
    for (ScorePlugin scorer : scorers) {
      long[] scores = score(scorer, pod, snapshot, feasible);
      int weight = profile.weights().getOrDefault(scorer.name(), 0);
      for (int i = 0; i < sums.length; i++) {
        sums[i] += scores[i] * weight;
      }
    }
    int best = 0;
    int equals = 1;
    for (int i = 1; i < sums.length; i++) {
      if (sums[i] > sums[best]) {
        best = i;
        equals = 1;
      } else if (sums[i] == sums[best] && random.nextInt(++equals) == 0) {
        best = i;
      }
    }
    return feasible.get(best);
  }
}
