package kontiki.orchestrator.cli.problems;

import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.problems.checks.ClusterSnapshot;
import kontiki.orchestrator.cli.problems.checks.ObjectName;
import kontiki.orchestrator.cli.problems.checks.ProblemFinder;

/** The result of one run of all checks, without logs. */
public record ProblemScan(
    List<ProblemGroup> groups, List<SnapshotReader.Skipped> skipped, ClusterSnapshot snapshot) {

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
    List<ProblemGroup> groups =
        ProblemGroup.of(
            ProblemFinder.find(snapshot).stream()
                .filter(one ->
                    withCluster || !one.object().namespace().isEmpty() || one.object().equals(self))
                .toList());
    return new ProblemScan(groups, reader.skipped(), snapshot);
  }
}
