package kontiki.orchestrator.cli.problems.checks;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/** Runs all checks on a snapshot, once. It does no I/O. Not thread-safe. */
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

  private final ClusterSnapshot snapshot;
  private final SnapshotIndex index;
  private final LabelIndex labels;
  private final DependencyDiagnoser dependencies;
  private final InvolvedObjects involved;

  public ProblemFinder(ClusterSnapshot snapshot) {
    this.snapshot = snapshot;
    index = new SnapshotIndex(snapshot);
    labels = new LabelIndex(index);
    dependencies = new DependencyDiagnoser(index, labels);
    involved = new InvolvedObjects(index, labels, dependencies);
  }

  /**
   * Returns the problems, sorted {@link #BY_OWNER}.
   *
   * @param notChecked gets each object whose check is incomplete, and so has no findings
   */
  public List<Problem> find(BiConsumer<ObjectName, IncompleteCheck> notChecked) {
    Findings found = new Findings(index, notChecked);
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
    new ServiceChecks(index, labels, found, new ListenerChecks(index, found, involved)).run();
    new RouteChecks(index, found).run();
    new ExtensionChecks(index, labels, found).run();
    new DeletionChecks(index, found).run();
    new GenericChecks(index, found).run();
    new RunningPodChecks(index, found, dependencies).run();
    new SettingChecks(index, found).run();
    new BackupChecks(index, found).run();
    return found.problems().stream().sorted(BY_OWNER).toList();
  }

  /**
   * Leaves out the problems that the annotation of their object, an owner or the namespace names.
   */
  public List<Problem> withoutAccepted(List<Problem> problems) {
    return RootCauseResolver.without(this::isAccepted, problems);
  }

  private boolean isAccepted(Problem problem) {
    ObjectName name = problem.object();
    return Stream.concat(
            Stream.of(name, new ObjectName("Namespace", "", name.namespace())),
            index.owners(index.find(name)).stream())
        .anyMatch(one ->
            index
                .find(one)
                .at("metadata")
                .json()
                .strings(ObjectTrimmer.ACCEPTED)
                .contains(problem.name()));
  }

  /** Returns what the checks, and the diagnoses of logs so far, would have used. */
  public Needs needs() {
    return index.needs();
  }

  public JsonObject object(ObjectName name) {
    return index.find(name).json();
  }

  /** Returns the objects that a problem of this one would affect, with itself. */
  public Set<ObjectName> involved(ObjectName object) {
    return involved.of(object);
  }

  /** Takes a cause, and then its symptoms. */
  public ProblemContext context(List<Problem> problems) {
    return ProblemContext.of(index, involved, problems);
  }
}
