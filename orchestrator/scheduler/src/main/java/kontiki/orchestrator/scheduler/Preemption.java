package kontiki.orchestrator.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.scheduler.model.Budget;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.plugin.FilterPlugin;
import kontiki.orchestrator.scheduler.profile.Profile;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node on which a pod fits after preempting lower-priority pods. Minimizes the victims
 * and avoids violating PodDisruptionBudgets. Pure except for the random starting node.
 */
final class Preemption {
  private static final String NO_VICTIMS = "No preemption victims found for incoming pod";
  private static final String USELESS = "Preemption is not helpful for scheduling";

  /** Most important first, which is the order in which pods are reprieved. */
  private static final Comparator<PodInfo> BY_IMPORTANCE =
      Comparator.comparing((PodInfo pod) -> -(long) pod.priority())
          .thenComparing(Preemption::started);

  /** The least disruptive candidate first. */
  private static final Comparator<Candidate> BY_LOSS =
      Comparator.comparingInt(Candidate::violations)
          .thenComparingInt(candidate -> candidate.victims().getFirst().priority())
          .thenComparingLong(Candidate::sumOfPriorities)
          .thenComparingInt(candidate -> candidate.victims().size())
          .thenComparing(Candidate::since, Comparator.reverseOrder());

  private final List<FilterPlugin> filters;
  private final Profile.Candidates enough;

  /**
   * @param enough how many candidate nodes to compare
   */
  Preemption(List<FilterPlugin> filters, Profile.Candidates enough) {
    this.filters = filters;
    this.enough = enough;
  }

  /** The selected candidate, or the reason why preemption is not possible. */
  record Outcome(@Nullable Candidate chosen, String message) {}

  /**
   * A node on which the pod fits after preemption.
   *
   * @param victims the pods to preempt, most important first; empty if they are already terminating
   * @param violations the number of victims that violate a PodDisruptionBudget
   */
  record Candidate(String node, List<PodInfo> victims, int violations) {
    /** Offsets each priority to be non-negative, so that more victims never give a smaller sum. */
    long sumOfPriorities() {
      return victims.stream().mapToLong(pod -> pod.priority() - (long) Integer.MIN_VALUE).sum();
    }

    /** Returns when the first highest-priority victim started. A later time loses less work. */
    Instant since() {
      int highest = victims.getFirst().priority();
      return victims.stream()
          .filter(pod -> pod.priority() == highest)
          .map(Preemption::started)
          .min(Comparator.naturalOrder())
          .orElse(Instant.MAX);
    }
  }

  /**
   * @param curable the indexes of the nodes on which removing pods could help
   */
  Outcome choose(PodInfo pod, Snapshot snapshot, BitSet curable, RandomGenerator random) {
    if ("Never".equals(pod.pod().getSpec().getPreemptionPolicy())) {
      return new Outcome(null, "not eligible due to preemptionPolicy=Never.");
    }
    if (awaitsRoom(pod, snapshot, curable)) {
      return new Outcome(
          new Candidate(snapshot.promisedTo(pod), List.of(), 0),
          "not eligible due to a terminating pod on the nominated node.");
    }
    int nodes = snapshot.nodes().size();
    Reasons reasons = new Reasons();
    reasons.add(USELESS, nodes - curable.cardinality());
    List<Candidate> candidates = new ArrayList<>();
    int first = curable.isEmpty() ? 0 : random.nextInt(nodes);
    for (int i = 0; i < nodes && candidates.size() < enough.of(nodes); i++) {
      int index = (first + i) % nodes;
      if (curable.get(index)) {
        Candidate candidate = candidate(pod, snapshot, index, reasons);
        if (candidate != null) {
          candidates.add(candidate);
        }
      }
    }
    return candidates.stream()
        .min(BY_LOSS)
        .map(best -> new Outcome(best, ""))
        .orElseGet(() -> new Outcome(null, reasons.message(nodes)));
  }

  /** Returns whether lower-priority pods on the nominated node are still terminating. */
  private static boolean awaitsRoom(PodInfo pod, Snapshot snapshot, BitSet curable) {
    String promised = snapshot.promisedTo(pod);
    return curable.stream()
        .mapToObj(snapshot.nodes()::get)
        .filter(node -> node.name().equals(promised))
        .flatMap(node -> node.pods().stream())
        .anyMatch(other -> other.terminating() && other.priority() < pod.priority());
  }

  private @Nullable Candidate candidate(
      PodInfo pod, Snapshot snapshot, int index, Reasons reasons) {
    NodeInfo node = snapshot.nodes().get(index);
    List<PodInfo> lesser = new ArrayList<>();
    List<PodInfo> staying = new ArrayList<>();
    node.pods().forEach(o -> (o.priority() < pod.priority() ? lesser : staying).add(o));
    if (lesser.isEmpty()) {
      reasons.add(NO_VICTIMS, 1);
      return null;
    }
    Fitting.Refusal refusal = test(pod, snapshot, index, staying);
    if (refusal != null) {
      reasons.add(refusal.verdict());
      return null;
    }
    lesser.sort(BY_IMPORTANCE);
    List<PodInfo> guarded = guarded(lesser, snapshot.budgets());
    List<PodInfo> victims = new ArrayList<>();
    for (PodInfo other : guarded) {
      keepOrTake(other, pod, snapshot, index, staying, victims);
    }
    int violations = victims.size();
    for (PodInfo other : lesser) {
      if (!guarded.contains(other)) {
        keepOrTake(other, pod, snapshot, index, staying, victims);
      }
    }
    victims.sort(BY_IMPORTANCE);
    return victims.isEmpty() ? null : new Candidate(node.name(), victims, violations);
  }

  private void keepOrTake(
      PodInfo other,
      PodInfo pod,
      Snapshot snapshot,
      int index,
      List<PodInfo> staying,
      List<PodInfo> victims) {
    staying.add(other);
    if (test(pod, snapshot, index, staying) != null) {
      staying.removeLast();
      victims.add(other);
    }
  }

  private Fitting.@Nullable Refusal test(
      PodInfo pod, Snapshot snapshot, int index, List<PodInfo> staying) {
    NodeInfo without = snapshot.nodes().get(index).with(staying);
    return new Fitting(filters, pod, snapshot.with(index, without)).test(index);
  }

  /** Returns the pods whose preemption, in the given order, would violate a PodDisruptionBudget. */
  private static List<PodInfo> guarded(List<PodInfo> pods, List<Budget> budgets) {
    int[] allowed = budgets.stream().mapToInt(Budget::allowed).toArray();
    List<PodInfo> out = new ArrayList<>();
    for (PodInfo pod : pods) {
      boolean violates = false;
      for (int i = 0; i < allowed.length; i++) {
        if (budgets.get(i).covers(pod)) {
          allowed[i]--;
          violates |= allowed[i] < 0;
        }
      }
      if (violates) {
        out.add(pod);
      }
    }
    return out;
  }

  private static Instant started(PodInfo pod) {
    var status = pod.pod().getStatus();
    return Timestamps.parse(status == null ? null : status.getStartTime()).orElse(Instant.MAX);
  }
}
