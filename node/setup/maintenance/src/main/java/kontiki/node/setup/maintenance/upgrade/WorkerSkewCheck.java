package kontiki.node.setup.maintenance.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import kontiki.base.Release;
import kontiki.base.ReleaseRecord;
import kontiki.node.setup.bootstrap.join.VersionSkew;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker from running a newer release than a control plane. A release that has passed the
 * check once is recorded, so ordinary starts send no request. See
 * docs/decisions/0088-upgrade-safety.md.
 */
public record WorkerSkewCheck(ClusterSpec spec, Release installed) {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerSkewCheck.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  private static final String COMPONENT_ADVICE =
      "This node starts by itself once the control planes are upgraded, or their release is"
          + " installed here";

  /**
   * Checks a component that is about to start, if a worker's supervisor has started this process.
   * That supervisor may be of an earlier release. It restarts a component that exits, so the node
   * recovers once the control planes are upgraded.
   *
   * <p>If no API server responds, the component starts, because a static pod may provide the way to
   * them. The check then goes on in the background, and exits the process if it fails.
   *
   * @throws IOException if the component must not start
   */
  public static void beforeComponentStarts() throws IOException {
    String cluster = System.getenv(ClusterSpec.CLUSTER_VARIABLE);
    if (cluster == null) {
      return;
    }
    Optional<ClusterSpec> worker =
        ClusterSpec.read(ClusterDataDirLayout.ACTIVE_SPEC)
            .filter(spec -> spec.id().equals(cluster) && !spec.hasControlPlane());
    if (worker.isPresent()) {
      var check = new WorkerSkewCheck(worker.get(), Release.current());
      if (!check.passes(COMPONENT_ADVICE)) {
        Thread.ofVirtual().name("version-skew").start(check::exitUnlessSupported);
      }
    }
  }

  private void exitUnlessSupported() {
    try {
      awaitResponse();
    } catch (IOException refused) {
      LOG.error("{}", refused.getMessage());
      System.exit(1);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns when the check has passed, and throws when it has failed. */
  public void awaitResponse() throws IOException, InterruptedException {
    while (!passes(COMPONENT_ADVICE)) {
      Thread.sleep(RETRY_DELAY);
    }
  }

  /** Throws unless the worker may be upgraded to the installed release. */
  public void requireCanUpgrade() throws IOException {
    if (!passes("Nothing was changed: upgrade the control planes first")) {
      throw new IOException(
          "no API server responds, so this worker could become newer than a control plane. Nothing"
              + " was changed: '%s' looks for the cause".formatted(spec.slot().command("doctor")));
    }
  }

  /** Returns false if no API server responds, and throws if one runs an earlier release. */
  private boolean passes(String advice) throws IOException {
    ReleaseRecord allowed = new ReleaseRecord(spec.dataDirectory().resolve("allowed-release"));
    if (allowed.read().filter(release -> !installed.isNewerThan(release.version())).isPresent()) {
      return true;
    }
    VersionSkew skew =
        VersionSkew.query(
            KubeconfigGenerator.hostKubeconfig(spec), SavedApiServerAddresses.read(spec));
    Optional<String> problem = skew.workerProblem(installed);
    if (problem.isPresent()) {
      throw new IOException(problem.get() + ". " + advice);
    }
    if (skew.responses().isEmpty()) {
      return false;
    }
    try {
      allowed.write(installed);
    } catch (IOException failed) {
      // The kubelet must start on a full disk, so that it can free space.
      LOG.warn("the next start checks the version skew again: reason={}", failed.getMessage());
    }
    return true;
  }
}
