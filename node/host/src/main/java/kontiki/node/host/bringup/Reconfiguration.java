package kontiki.node.host.bringup;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.firewall.FirewallAdvice;
import kontiki.node.host.firewall.IptablesFirewall;
import kontiki.node.host.outbound.NodeResolvConf;
import kontiki.node.host.outbound.OutboundAccess;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.Phase;
import kontiki.node.host.supervise.ProcessSpec;
import kontiki.node.host.supervise.StateFile;
import kontiki.node.host.supervise.Topology;
import kontiki.pki.ca.PkiDirectory;

/**
 * Changes the outbound mode and the component flags of a running cluster. The supervisor restarts
 * the components whose flags differ; pods keep running. If a component does not start with its new
 * flags, the previous ones are restored.
 */
public final class Reconfiguration {
  private static final Duration TIMEOUT = Duration.ofSeconds(150);
  private static final Duration POLL = Duration.ofMillis(200);

  /** The planned restart plus two failures. */
  private static final int RESTARTS_LIMIT = 3;

  private final Timeline timeline;

  public Reconfiguration(Timeline timeline) {
    this.timeline = timeline;
  }

  /**
   * Returns whether the supervisor runs this release, and therefore understands the settings that
   * it writes.
   */
  public static boolean isPossible(ClusterSpec cluster) {
    return Clusters.supervisor(cluster)
        .flatMap(process -> process.variable(Release.VARIABLE))
        .equals(Optional.of(Release.own().toString()));
  }

  /** Applies the change and returns when every component runs with the desired settings. */
  public void run(ClusterSpec before, ClusterSpec wanted) throws IOException, InterruptedException {
    if (!isPossible(before)) {
      throw new IOException(
          "the cluster runs another release, which cannot apply new settings: run '"
              + Called.NAME
              + " upgrade apply' first");
    }
    try {
      apply(before, wanted);
    } catch (IOException failed) {
      timeline.step("restoring the previous settings");
      try {
        apply(wanted, before);
      } catch (IOException again) {
        failed.addSuppressed(again);
        throw new IOException(
            failed.getMessage() + "; the previous settings fail too: " + again.getMessage(),
            failed);
      }
      throw new IOException(failed.getMessage() + "; the previous settings are restored", failed);
    }
  }

  private void apply(ClusterSpec from, ClusterSpec to) throws IOException, InterruptedException {
    Layout layout = to.layout();
    List<ComponentReport> before = StateFile.read(layout.state());
    to.write(layout.spec());
    to.write(Layout.POINTER);
    if (from.outbound() != to.outbound()) {
      OutboundAccess.apply(to);
      List<String> unused = IptablesFirewall.allow(to);
      NodeResolvConf.write(to);
      FirewallAdvice.internal(to).forEach(advice -> timeline.step("warning: " + advice.text()));
      timeline.step(to.outbound() ? "nodes have outbound access" : "nodes are isolated");
    }
    PkiDirectory pki = PkiDirectory.open(layout.pki());
    List<ProcessSpec> old = new Topology(from, pki).processes();
    for (ProcessSpec plan : new Topology(to, pki).processes()) {
      if (!old.contains(plan)) {
        timeline.step("restarting " + plan.name());
        awaitHealthy(layout, plan, restarts(before, plan));
        timeline.step(plan.name() + " is healthy");
      }
    }
  }

  private static int restarts(List<ComponentReport> reports, ProcessSpec plan) {
    return of(reports, plan).mapToInt(ComponentReport::restarts).max().orElse(0);
  }

  private static Stream<ComponentReport> of(List<ComponentReport> reports, ProcessSpec plan) {
    return reports.stream().filter(report -> report.processName().equals(plan.name()));
  }

  private static void awaitHealthy(Layout layout, ProcessSpec plan, int restartsBefore)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      List<ComponentReport> reports = StateFile.read(layout.state());
      Optional<ComponentReport> pending =
          of(reports, plan)
              .filter(report ->
                  report.phase() != Phase.RUNNING
                      || report.process().filter(plan::isFollowedBy).isEmpty())
              .findFirst();
      if (pending.isEmpty()) {
        return;
      }
      if (System.nanoTime() > deadline
          || restarts(reports, plan) - restartsBefore >= RESTARTS_LIMIT) {
        throw new IOException(
            "%s does not start: %s (log: %s)"
                .formatted(plan.name(), pending.get().problem(), plan.log()));
      }
      Thread.sleep(POLL);
    }
  }
}
