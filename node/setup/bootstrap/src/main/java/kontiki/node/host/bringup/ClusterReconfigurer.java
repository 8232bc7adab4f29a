package kontiki.node.host.bringup;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.host.cluster.CertificatePlanner;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.HostClusters;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.firewall.FirewallAdvice;
import kontiki.node.host.firewall.HostFirewallAllowRules;
import kontiki.node.host.outbound.HostNetworkLock;
import kontiki.node.host.outbound.NodeOutboundNatConfigurer;
import kontiki.node.host.outbound.NodeResolvConf;
import kontiki.node.host.supervise.ClusterLocator;
import kontiki.node.host.supervise.ComponentPhase;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.ProcessSpec;
import kontiki.node.host.supervise.ProcessTopology;
import kontiki.node.host.supervise.SupervisorStateFile;
import kontiki.pki.ca.PkiDirectory;

/**
 * Changes the outbound mode, the SANs and the component flags of a running cluster. The supervisor
 * restarts the components whose flags differ; pods keep running. If a component does not start with
 * its new flags, the previous ones are restored.
 */
public final class ClusterReconfigurer {
  private static final Duration TIMEOUT = Duration.ofSeconds(150);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** The planned restart plus two failures. */
  private static final int MAX_RESTARTS = 3;

  private final StepPrinter printer;

  public ClusterReconfigurer(StepPrinter printer) {
    this.printer = printer;
  }

  /**
   * Returns whether the supervisor runs this release, and therefore understands the settings that
   * it writes.
   */
  public static boolean isSupported(ClusterSpec cluster) {
    return ClusterLocator.supervisor(cluster)
        .flatMap(process -> process.variable(Release.VARIABLE))
        .equals(Optional.of(Release.current().toString()));
  }

  /** Applies the change and returns when every component runs with the desired settings. */
  public void run(ClusterSpec before, ClusterSpec desired)
      throws IOException, InterruptedException {
    if (!isSupported(before)) {
      throw new IOException(
          "the cluster runs another release, which cannot apply new settings: run '"
              + before.slot().command("upgrade apply")
              + "' first");
    }
    if (!desired.network().extraSans().equals(before.network().extraSans())) {
      // The API server reloads its certificate.
      CertificatePlanner.issue(desired, InstantSource.system());
      printer.step(
          "the API server's certificate has the SANs "
              + String.join(", ", desired.network().extraSans()));
    }
    try {
      apply(before, desired);
    } catch (IOException failed) {
      printer.step("restoring the previous settings");
      try {
        apply(desired, before);
      } catch (IOException rollbackFailure) {
        failed.addSuppressed(rollbackFailure);
        throw new IOException(
            failed.getMessage()
                + "; the previous settings fail too: "
                + rollbackFailure.getMessage(),
            failed);
      }
      throw new IOException(failed.getMessage() + "; the previous settings are restored", failed);
    }
  }

  private void apply(ClusterSpec from, ClusterSpec to) throws IOException, InterruptedException {
    ClusterDataDirLayout layout = to.layout();
    List<ComponentReport> before = SupervisorStateFile.read(layout.state());
    boolean changesOutbound = from.outbound() != to.outbound();
    HostNetworkLock.run(
        layout,
        () -> {
          to.write(layout.spec());
          to.write(HostClusters.LOCAL.activeSpec(to.slot()));
          if (changesOutbound) {
            NodeOutboundNatConfigurer.apply(to);
            HostFirewallAllowRules.allow(to);
            NodeResolvConf.write(to);
          }
        });
    if (changesOutbound) {
      FirewallAdvice.internal(to).forEach(advice -> printer.step("warning: " + advice.text()));
      printer.step(to.outbound() ? "nodes have outbound access" : "nodes are isolated");
    }
    PkiDirectory pki = PkiDirectory.open(layout.pki());
    List<ProcessSpec> old = new ProcessTopology(from, pki).processes();
    for (ProcessSpec plan : new ProcessTopology(to, pki).processes()) {
      if (!old.contains(plan)) {
        printer.step("restarting " + plan.name());
        awaitHealthy(layout, plan, restarts(before, plan));
        printer.step(plan.name() + " is healthy");
      }
    }
  }

  private static int restarts(List<ComponentReport> reports, ProcessSpec plan) {
    return reportsOf(reports, plan).mapToInt(ComponentReport::restarts).max().orElse(0);
  }

  private static Stream<ComponentReport> reportsOf(
      List<ComponentReport> reports, ProcessSpec plan) {
    return reports.stream().filter(report -> report.processName().equals(plan.name()));
  }

  private static void awaitHealthy(
      ClusterDataDirLayout layout, ProcessSpec plan, int restartsBefore)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      List<ComponentReport> reports = SupervisorStateFile.read(layout.state());
      Optional<ComponentReport> pending =
          reportsOf(reports, plan)
              .filter(report ->
                  report.phase() != ComponentPhase.RUNNING
                      || report.process().filter(plan::matchesSettingsOf).isEmpty())
              .findFirst();
      if (pending.isEmpty()) {
        return;
      }
      if (System.nanoTime() > deadline
          || restarts(reports, plan) - restartsBefore >= MAX_RESTARTS) {
        throw new IOException(
            "%s does not start: %s (log: %s)"
                .formatted(plan.name(), pending.get().problemOrPhase(), plan.log()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }
}
