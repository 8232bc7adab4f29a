package kontiki.orchestrator.cli.problems;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.problems.checks.ClusterSnapshot;
import kontiki.orchestrator.cli.problems.checks.IncompleteCheck;
import kontiki.orchestrator.cli.problems.checks.ObjectName;
import kontiki.orchestrator.cli.problems.checks.Problem;
import kontiki.orchestrator.cli.problems.checks.ProblemFinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The result of one run of all checks, without logs. */
public record ProblemScan(
    List<RootCause> causes, List<SnapshotReader.Skipped> skipped, ClusterSnapshot snapshot) {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemScan.class);

  /**
   * Reads the objects and checks them. Throws ApiException if the pods cannot be listed.
   *
   * @param namespace empty for all namespaces
   * @param withCluster whether to check the nodes and the control plane too
   */
  public static ProblemScan run(
      CtlApiConnection session, String namespace, boolean withCluster, InstantSource clock)
      throws InterruptedException {
    SnapshotReader reader = new SnapshotReader(session, namespace);
    ClusterSnapshot snapshot = reader.read(withCluster, clock);
    ObjectName self = new ObjectName("Namespace", "", namespace);
    Map<String, SnapshotReader.Skipped> failed = new TreeMap<>();
    List<Problem> problems =
        ProblemFinder.find(
            snapshot,
            // One line of each type for a namespace is enough.
            (object, incomplete) ->
                failed.computeIfAbsent(
                    object.namespace() + " " + incomplete.getClass(),
                    _ -> skipped(object, incomplete)));
    Predicate<Problem> inScope =
        one -> withCluster || !one.object().namespace().isEmpty() || one.object().equals(self);
    return new ProblemScan(
        RootCause.of(problems, inScope),
        Stream.concat(reader.skipped().stream(), failed.values().stream()).toList(),
        snapshot);
  }

  private static SnapshotReader.Skipped skipped(ObjectName object, IncompleteCheck incomplete) {
    String subject =
        object.typeAndName()
            + (object.namespace().isEmpty() ? "" : " in namespace " + object.namespace());
    if (incomplete instanceof IncompleteCheck.Bug(RuntimeException exception)) {
      LOG.debug("a check failed object={}", subject, exception);
    }
    return new SnapshotReader.Skipped(subject, false, incomplete.reason());
  }
}
