package kontiki.node.setup.maintenance.upgrade;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.cli.Step;
import kontiki.base.net.RestartSynDropRules;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.host.containerd.RuntimeRestartWaiter;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.LocalSnapshots;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.pki.ca.PkiDirectory;

/** The steps that move one host to the installed release, or finish an interrupted upgrade. */
public record HostUpgrade(ClusterSpec spec, StepPrinter printer, Consumer<String> progress) {
  /** The supervisor's longest restart delay, and the time to start. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * Returns no steps if nothing is left to do.
   *
   * @param withRuntime whether to wait for containerd, whose configuration may change
   */
  public List<Step> steps(UpgradePlan plan, boolean withRuntime) throws IOException {
    ClusterDataDirLayout layout = spec.layout();
    boolean isResumed = ProgressMarker.UPGRADE.isSet(layout);
    if (plan.outdated().isEmpty() && !isResumed) {
      return List.of();
    }
    plan.requireRollingUpgrade();
    ClusterUpSequence.lastRelease(layout).requireReadable(layout.root());
    var restarts = new ComponentRollingRestart(spec, PkiDirectory.open(layout.pki()), progress);
    List<Step> steps = new ArrayList<>();
    if (!spec.hasControlPlane()) {
      String effect = "Check that no control plane runs an earlier release.";
      var check = new WorkerSkewCheck(spec, plan.installed());
      steps.add(new Step("check-version-skew", effect, check::requireCanUpgrade));
    }
    Optional<MemberRelease> member = memberThatNeedsSnapshot(plan);
    if (member.isPresent()) {
      String effect = "Take a local snapshot of the datastore, while it still runs.";
      steps.add(new Step("take-snapshot", effect, () -> takeSnapshot(member.get())));
    }
    steps.add(
        new Step(
            "create-credentials",
            "Create the certificates and kubeconfigs that this release needs.",
            () -> {
              ProgressMarker.UPGRADE.set(layout);
              var _ = new ClusterUpSequence(spec, printer).prepareCredentials();
            }));
    if (isResumed) {
      steps.add(
          new Step(
              "resume",
              "Stop holding API connections, and start the supervisor if it is stopped.",
              () -> {
                RestartSynDropRules.remove();
                if (ClusterLocator.supervisor(spec).isEmpty()) {
                  restarts.replaceSupervisor(List.of());
                }
              }));
    }
    steps.addAll(restarts.steps(plan));
    if (withRuntime) {
      String effect = "Wait until containerd has its new configuration.";
      steps.add(new Step("wait-for-containerd", effect, () -> RuntimeRestartWaiter.await(spec)));
    }
    if (isResumed) {
      String effect = "Wait until every component is healthy.";
      steps.add(new Step("wait-for-components", effect, this::awaitHealth));
    }
    steps.add(steps.removeLast().andThen(() -> ProgressMarker.UPGRADE.clear(layout)));
    return steps;
  }

  /** Returns a member that the plan restarts, and whose data this release has not opened yet. */
  private Optional<MemberRelease> memberThatNeedsSnapshot(UpgradePlan plan) throws IOException {
    for (int number : spec.memberNumbers().toList()) {
      var member =
          new MemberRelease(spec.layout().store(ClusterNetworkDefaults.memberName(number)));
      String component = ProcessTopology.etcdMemberName(number);
      if (plan.outdated().stream().anyMatch(process -> process.components().contains(component))
          && member.needsSnapshot()) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  /**
   * The member would take the snapshot when it restarts. Taking it now keeps that time out of the
   * API's downtime, and a failure leaves the cluster running.
   */
  private void takeSnapshot(MemberRelease member) throws IOException, InterruptedException {
    progress.accept("taking a snapshot of the datastore");
    try {
      progress.accept("the snapshot is in " + downloadSnapshot());
    } catch (IOException failed) {
      throw new IOException(
          ("nothing was restarted, because the upgrade cannot take a snapshot first: %s. Fix that,"
               + " and run this command again. To upgrade without a snapshot, create the file %s")
              .formatted(ErrorFormatter.text(failed), member.skipMarker()),
          failed);
    }
  }

  /** Tries again after a timeout, as on an overloaded host. */
  private Path downloadSnapshot() throws IOException, InterruptedException {
    return new Poller(HEALTH_TIMEOUT, POLL_INTERVAL)
        .retry(
            () ->
                new LocalSnapshots(spec)
                    .takeBeforeUpgrade(ClusterBackup.runningMember(spec, spec.etcdEndpoints())),
            failed ->
                EnumSet.of(Status.Code.DEADLINE_EXCEEDED, Status.Code.UNAVAILABLE)
                    .contains(Status.fromThrowable(failed).getCode()));
  }

  /** A component that failed in an earlier run is no longer outdated, but must stop this one. */
  void awaitHealth() throws IOException, InterruptedException {
    Poller poller = new Poller(HEALTH_TIMEOUT, POLL_INTERVAL);
    for (var report = unhealthy(); report.isPresent(); report = unhealthy()) {
      if (!poller.pause()) {
        throw new IOException(ComponentRollingRestart.failureMessage(spec.layout(), report.get()));
      }
    }
  }

  /** The supervisor may not have noticed yet that a process has exited. */
  Optional<ComponentReport> unhealthy() throws IOException {
    return SupervisorStateFile.read(spec.layout().state()).stream()
        .filter(report ->
            report.phase() != ComponentPhase.RUNNING
                || report.process().filter(ProcessIdentity::isAlive).isEmpty())
        .findFirst();
  }
}
