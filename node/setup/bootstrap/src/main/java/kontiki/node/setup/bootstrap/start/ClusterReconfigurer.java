package kontiki.node.setup.bootstrap.start;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.Release;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.firewall.FirewallAdvice;
import kontiki.node.setup.host.firewall.HostFirewallAllowRules;
import kontiki.node.setup.host.outbound.HostNetworkLock;
import kontiki.node.setup.host.outbound.NodeOutboundNatConfigurer;
import kontiki.node.setup.host.outbound.NodeResolvConf;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HardeningProfile;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisorProcess;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.pki.ca.PkiDirectory;

/**
 * Changes the outbound mode, SANs, gateway and component flags of a running cluster. The supervisor
 * restarts the components whose flags differ; pods keep running. If a component does not start with
 * its new flags, the previous ones are restored.
 */
public record ClusterReconfigurer(StepPrinter printer) {
  private static final Duration TIMEOUT = Duration.ofSeconds(150);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** The planned restart plus two failures. */
  private static final int MAX_RESTARTS = 3;

  /**
   * Returns whether the supervisor runs this release, and therefore understands the settings that
   * it writes.
   */
  public static boolean isSupported(ClusterSpec cluster) {
    return ClusterLocator.supervisor(cluster)
        .flatMap(process -> process.variable(Release.VARIABLE))
        .equals(Optional.of(Release.current().toString()));
  }

  static void requireSupported(ClusterSpec cluster) throws IOException {
    if (!isSupported(cluster)) {
      throw new IOException(
          "the cluster runs another release, which cannot apply new settings: run '%s' first"
              .formatted(cluster.slot().command("upgrade apply")));
    }
  }

  /** Applies the change and returns when every component runs with the desired settings. */
  public void run(ClusterSpec before, ClusterSpec desired)
      throws IOException, InterruptedException {
    requireSupported(before);
    List<Integer> newPorts =
        desired.ports().stream().filter(port -> !before.ports().contains(port)).toList();
    List<String> conflicts = PreflightChecks.portConflicts(desired, newPorts);
    if (!conflicts.isEmpty()) {
      throw new IOException(String.join("; ", conflicts) + "; nothing was changed");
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
            "%s; the previous settings fail too: %s"
                .formatted(failed.getMessage(), rollbackFailure.getMessage()),
            failed);
      }
      throw new IOException(failed.getMessage() + "; the previous settings are restored", failed);
    }
  }

  private void apply(ClusterSpec from, ClusterSpec to) throws IOException, InterruptedException {
    ClusterDataDirLayout layout = to.layout();
    List<ComponentReport> before = SupervisorStateFile.read(layout.state());
    ProgressMarker.START.set(layout);
    boolean changesOutbound = from.outbound() != to.outbound();
    // A supervisor's set of components is fixed. Stopping it first lets 'up' resume from any point.
    boolean changesComponents = from.ingress().gateway() != to.ingress().gateway();
    if (changesComponents) {
      SupervisorProcess.stop(from);
    }
    if (from.arguments().isHardened() != to.arguments().isHardened()) {
      new HardeningProfile(to).prepare();
    }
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
    List<ProcessSpec> wanted = new ProcessTopology(to, pki).processes();
    if (changesComponents) {
      for (ProcessSpec plan : old) {
        if (wanted.stream().noneMatch(other -> other.name().equals(plan.name()))) {
          new ClusterProcessFinder(to.id()).component(plan.name()).ifPresent(ProcessIdentity::kill);
        }
      }
      SupervisorProcess.replace(to);
    }
    for (ProcessSpec plan : wanted) {
      if (!old.contains(plan)) {
        printer.step("restarting " + plan.name());
        awaitHealthy(layout, plan, restarts(before, plan));
        printer.step(plan.name() + " is healthy");
      }
    }
    if (!changesComponents
        && !JvmRole.SUPERVISOR.options(to).equals(JvmRole.SUPERVISOR.options(from))) {
      SupervisorProcess.replace(to);
    }
    ProgressMarker.START.clear(layout);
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
    Poller poller = new Poller(TIMEOUT, POLL_INTERVAL);
    while (true) {
      List<ComponentReport> reports = SupervisorStateFile.read(layout.state());
      Optional<ComponentReport> pending =
          reportsOf(reports, plan)
              .filter(report ->
                  report.phase() != ComponentPhase.RUNNING
                      || report.process().filter(plan::matchesSettingsOf).isEmpty())
              .findFirst();
      // The report of a replaced supervisor lacks a new component.
      if (pending.isEmpty() && reportsOf(reports, plan).count() == plan.components().size()) {
        return;
      }
      if (restarts(reports, plan) - restartsBefore >= MAX_RESTARTS || !poller.pause()) {
        throw new IOException(
            "%s does not start: %s (log: %s)"
                .formatted(
                    plan.name(),
                    pending
                        .map(ComponentReport::problemOrPhase)
                        .orElse("the supervisor has not started it"),
                    plan.log()));
      }
    }
  }
}
