package kontiki.orchestrator.cli.problems.checks;

import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/** Runs all checks on a snapshot. Pure. */
public final class ProblemFinder {
  /** Cluster-scoped owners come first, because their problems often cause the others. */
  public static final Comparator<Problem> BY_OWNER =
      Comparator.comparing((Problem one) -> one.owner().namespace())
          .thenComparing(one -> one.owner().type())
          .thenComparing(one -> one.owner().name())
          .thenComparing(one -> !one.object().equals(one.owner()))
          .thenComparing(Problem::severity)
          .thenComparing(Problem::name)
          .thenComparing(one -> one.object().name());

  private ProblemFinder() {}

  /**
   * Returns the problems, sorted {@link #BY_OWNER}.
   *
   * @param notChecked gets each object whose check is incomplete, and so has no findings
   */
  public static List<Problem> find(
      ClusterSnapshot snapshot, BiConsumer<ObjectName, IncompleteCheck> notChecked) {
    SnapshotIndex index = new SnapshotIndex(snapshot);
    LabelIndex labels = new LabelIndex(index);
    Findings found = new Findings(index, notChecked);
    DependencyDiagnoser dependencies = new DependencyDiagnoser(index, labels);
    SchedulingDiagnoser scheduling = new SchedulingDiagnoser(index);
    // A check may depend on the findings of those above it.
    new ClusterChecks(index, found).run();
    new VolumeChecks(index, found).run(snapshot.volumeStats());
    new BindingChecks(index, found, dependencies).run();
    new NetworkPolicyChecks(index, labels, found, dependencies).run();
    new PodChecks(index, found, scheduling, dependencies).run();
    new JobChecks(index, found, dependencies).run();
    new WorkloadChecks(index, found, scheduling).run();
    new ScalingChecks(index, labels, found).run();
    new ServiceChecks(index, labels, found).run();
    new RouteChecks(index, found).run();
    new ExtensionChecks(index, labels, found).run();
    new DeletionChecks(index, found).run();
    new GenericChecks(index, found).run();
    new SettingChecks(index, found).run();
    return found.problems().stream().sorted(BY_OWNER).toList();
  }
}
