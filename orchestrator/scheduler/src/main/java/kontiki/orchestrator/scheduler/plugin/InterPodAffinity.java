package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.plugin.Tally.Places;
import org.jspecify.annotations.Nullable;

/**
 * Implements pod affinity and anti-affinity, for both the incoming pod and existing pods. Not
 * thread-safe; handles one scheduling attempt at a time.
 */
public final class InterPodAffinity implements FilterPlugin, ScorePlugin {
  private final Tally<Question, Neighbours> required = new Tally<>();
  private final Tally<Question, Places> wishes = new Tally<>();
  private final int demand;
  private final boolean ignoresPresent;
  private Map<String, Map<String, String>> namespaceLabels = Map.of();

  /**
   * @param demand the score weight of an existing pod's required affinity to the incoming pod
   * @param ignoresPresent whether to ignore the preferred terms of existing pods
   */
  public InterPodAffinity(int demand, boolean ignoresPresent) {
    this.demand = demand;
    this.ignoresPresent = ignoresPresent;
  }

  @Override
  public String name() {
    return "InterPodAffinity";
  }

  /** The inputs of the cached counts, apart from the nodes and the namespace labels. */
  private record Question(
      String namespace,
      Map<String, String> labels,
      List<PodAffinityTerm> affinity,
      List<PodAffinityTerm> antiAffinity,
      List<WeightedPodAffinityTerm> preferred,
      List<WeightedPodAffinityTerm> avoided) {
    static Question of(PodInfo pod) {
      return new Question(
          pod.namespace(),
          pod.labels(),
          pod.affinity(),
          pod.antiAffinity(),
          pod.preferred(),
          pod.avoided());
    }
  }

  /**
   * The matching pods in each topology domain.
   *
   * @param guarded existing pods whose anti-affinity matches the incoming pod
   * @param avoided pods that match the incoming pod's anti-affinity
   * @param wanted for each affinity term, the pods that match all affinity terms
   */
  private record Neighbours(Places guarded, Places avoided, List<Places> wanted) {
    static Neighbours none(PodInfo pod) {
      List<Places> wanted = pod.affinity().stream().map(_ -> new Places()).toList();
      return new Neighbours(new Places(), new Places(), wanted);
    }
  }

  private void forgetOtherLabels(Snapshot snapshot) {
    if (snapshot.namespaceLabels() != namespaceLabels) {
      namespaceLabels = snapshot.namespaceLabels();
      required.clear();
      wishes.clear();
    }
  }

  @Override
  public NodeTest prepare(PodInfo pod, Snapshot snapshot) {
    forgetOtherLabels(snapshot);
    Neighbours neighbours =
        required.of(
            Question.of(pod),
            snapshot,
            () -> Neighbours.none(pod),
            (sums, node, sign) -> meet(sums, pod, node, sign, snapshot));
    boolean anyMatch = neighbours.wanted().stream().anyMatch(places -> !places.isEmpty());
    boolean first = !anyMatch && matchesItself(pod, snapshot);
    return node -> test(pod, node, neighbours, first);
  }

  private static void meet(
      Neighbours sums, PodInfo pod, NodeInfo node, int sign, Snapshot snapshot) {
    for (PodInfo other : node.choosy()) {
      for (PodAffinityTerm term : other.antiAffinity()) {
        if (matches(term, other, pod, snapshot)) {
          sums.guarded().add(term.getTopologyKey(), node, sign);
        }
      }
    }
    if (pod.affinity().isEmpty() && pod.antiAffinity().isEmpty()) {
      return;
    }
    for (PodInfo other : node.pods()) {
      for (PodAffinityTerm term : pod.antiAffinity()) {
        if (matches(term, pod, other, snapshot)) {
          sums.avoided().add(term.getTopologyKey(), node, sign);
        }
      }
      if (pod.affinity().stream().allMatch(term -> matches(term, pod, other, snapshot))) {
        for (int i = 0; i < pod.affinity().size(); i++) {
          sums.wanted().get(i).add(pod.affinity().get(i).getTopologyKey(), node, sign);
        }
      }
    }
  }

  private static boolean matchesItself(PodInfo pod, Snapshot snapshot) {
    return pod.affinity().stream().allMatch(term -> matches(term, pod, pod, snapshot));
  }

  private static Verdict test(PodInfo pod, NodeInfo node, Neighbours neighbours, boolean first) {
    for (int i = 0; i < pod.affinity().size(); i++) {
      String label = pod.affinity().get(i).getTopologyKey();
      String value = node.labels().get(label);
      // The first pod of a group with affinity to itself may go to any domain.
      if (neighbours.wanted().get(i).at(label, value) == 0 && !(first && value != null)) {
        return Verdict.never("node(s) didn't match pod affinity rules");
      }
    }
    if (neighbours.avoided().touch(node)) {
      return Verdict.refused("node(s) didn't match pod anti-affinity rules");
    }
    return neighbours.guarded().touch(node)
        ? Verdict.refused("node(s) didn't satisfy existing pods anti-affinity rules")
        : Verdict.OK;
  }

  @Override
  public long[] score(PodInfo pod, Snapshot snapshot, List<NodeInfo> nodes) {
    forgetOtherLabels(snapshot);
    Places weights =
        wishes.of(
            Question.of(pod),
            snapshot,
            Places::new,
            (sums, node, sign) -> weigh(sums, pod, node, sign, snapshot));
    long[] scores = new long[nodes.size()];
    if (weights.isEmpty()) {
      return scores;
    }
    long least = Long.MAX_VALUE;
    long most = Long.MIN_VALUE;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = weights.at(nodes.get(i));
      least = Math.min(least, scores[i]);
      most = Math.max(most, scores[i]);
    }
    for (int i = 0; i < scores.length; i++) {
      scores[i] = most == least ? 0 : MOST * (scores[i] - least) / (most - least);
    }
    return scores;
  }

  private void weigh(Places sums, PodInfo pod, NodeInfo node, int sign, Snapshot snapshot) {
    boolean hasWishes = !pod.preferred().isEmpty() || !pod.avoided().isEmpty();
    for (PodInfo other : hasWishes ? node.pods() : node.choosy()) {
      weigh(sums, pod.preferred(), sign, pod, other, node, snapshot);
      weigh(sums, pod.avoided(), -sign, pod, other, node, snapshot);
      if (!ignoresPresent) {
        weigh(sums, other.preferred(), sign, other, pod, node, snapshot);
        weigh(sums, other.avoided(), -sign, other, pod, node, snapshot);
      }
      for (PodAffinityTerm term : other.affinity()) {
        if (matches(term, other, pod, snapshot)) {
          sums.add(term.getTopologyKey(), node, (long) sign * demand);
        }
      }
    }
  }

  private static void weigh(
      Places sums,
      List<WeightedPodAffinityTerm> terms,
      int sign,
      PodInfo owner,
      PodInfo target,
      NodeInfo node,
      Snapshot snapshot) {
    for (WeightedPodAffinityTerm weighted : terms) {
      PodAffinityTerm term = weighted.getPodAffinityTerm();
      if (matches(term, owner, target, snapshot)) {
        sums.add(term.getTopologyKey(), node, (long) sign * weighted.getWeight());
      }
    }
  }

  /** Returns whether a term of the owner pod matches the target pod. */
  private static boolean matches(
      PodAffinityTerm term, PodInfo owner, PodInfo target, Snapshot snapshot) {
    List<String> namespaces = term.getNamespaces();
    boolean byName =
        namespaces.isEmpty() && term.getNamespaceSelector() == null
            ? target.namespace().equals(owner.namespace())
            : namespaces.contains(target.namespace());
    boolean byLabels =
        term.getNamespaceSelector() != null
            && LabelSelectors.matches(
                term.getNamespaceSelector(), snapshot.labelsOfNamespace(target.namespace()));
    return (byName || byLabels)
        && LabelSelectors.matches(term.getLabelSelector(), target.labels())
        && keysMatch(term.getMatchLabelKeys(), owner, target, true)
        && keysMatch(term.getMismatchLabelKeys(), owner, target, false);
  }

  private static boolean keysMatch(
      @Nullable List<String> keys, PodInfo owner, PodInfo target, boolean equal) {
    if (keys == null) {
      return true;
    }
    for (String key : keys) {
      String own = owner.labels().get(key);
      if (own != null && own.equals(target.labels().get(key)) != equal) {
        return false;
      }
    }
    return true;
  }

  @Override
  public Set<ClusterChange> helpedBy() {
    return Set.of(
        ClusterChange.NODE_ADDED,
        ClusterChange.NODE_GONE,
        ClusterChange.NODE_LABELS,
        ClusterChange.POD_PLACED,
        ClusterChange.POD_GONE,
        ClusterChange.NAMESPACE);
  }
}
