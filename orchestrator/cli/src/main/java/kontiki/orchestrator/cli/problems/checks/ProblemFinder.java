package kontiki.orchestrator.cli.problems.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Runs all checks on a snapshot. Pure. */
public final class ProblemFinder {
  private ProblemFinder() {}

  /**
   * Returns the problems, with those of one top owner next to each other. Cluster-scoped owners
   * come first, because their problems often cause the others.
   */
  public static List<Problem> find(ClusterSnapshot snapshot) {
    SnapshotIndex index = new SnapshotIndex(snapshot);
    List<Problem> ofPods = new PodChecks(index).run();
    List<Problem> all = new ArrayList<>(new WorkloadChecks(index, ofPods).run());
    all.addAll(ofPods);
    all.addAll(new ServiceChecks(index, all).run());
    all.addAll(new ClusterChecks(index).run());
    all.addAll(new ResourceChecks(index).run(snapshot.volumeStats()));
    all.sort(
        Comparator.comparing((Problem one) -> one.owner().namespace())
            .thenComparing(one -> one.owner().kind())
            .thenComparing(one -> one.owner().name())
            .thenComparing(one -> !one.object().equals(one.owner()))
            .thenComparing(Problem::severity)
            .thenComparing(Problem::name)
            .thenComparing(one -> one.object().name()));
    return List.copyOf(all);
  }
}
