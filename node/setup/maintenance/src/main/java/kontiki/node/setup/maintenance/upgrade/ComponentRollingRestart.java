package kontiki.node.setup.maintenance.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.base.Release;
import kontiki.base.cli.Step;
import kontiki.base.net.RestartSynDropRules;
import kontiki.base.time.Poller;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.maintenance.upgrade.UpgradePlan.RunningProcess;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.ComponentLogFile;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisorProcess;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.pki.ca.PkiDirectory;

/**
 * Restarts the processes in a plan one at a time, each after the previous one is healthy. The
 * supervisor goes first, because it starts all the others. If other control planes exist, the local
 * one is drained and restarted as a whole. Otherwise its processes restart in sequence while
 * clients wait for the API server. Not thread-safe.
 */
public final class ComponentRollingRestart {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  /**
   * Clients retry a connection for only about 15 seconds. Controllers in the API server's process
   * would spend 10 of them waiting for a connection themselves, to release their leases.
   */
  private static final Duration STOP_TIMEOUT_WHILE_CLIENTS_WAIT = Duration.ofSeconds(3);

  /** Long enough for an overloaded host. A process that keeps exiting fails the upgrade sooner. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** The time for clients that have just connected to send their request. */
  private static final Duration REQUEST_GRACE = Duration.ofSeconds(1);

  /** The intended restart plus two crashes. */
  private static final int MAX_RESTARTS = 3;

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final PkiDirectory pki;
  private final Consumer<String> progress;
  private final Duration stopTimeout;

  /** Creates an upgrade for this host that reports progress after each step. */
  ComponentRollingRestart(ClusterSpec spec, PkiDirectory pki, Consumer<String> progress) {
    this(spec, pki, progress, STOP_TIMEOUT);
  }

  ComponentRollingRestart(
      ClusterSpec spec, PkiDirectory pki, Consumer<String> progress, Duration stopTimeout) {
    this.stopTimeout = stopTimeout;
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.progress = progress;
  }

  /** Returns the URLs of the API servers on other hosts, from the locally stored list. */
  public static List<String> otherApiServers(ClusterSpec spec) throws IOException {
    return spec.hasControlPlane() && spec.network().isHostNode()
        ? SavedApiServerAddresses.otherUrls(spec)
        : List.of();
  }

  /**
   * Returns the restarts. One fails if a component does not become healthy, with its name and last
   * log line; later processes then keep running unchanged.
   */
  List<Step> steps(UpgradePlan plan) throws IOException {
    List<RunningProcess> due = plan.outdated();
    List<RunningProcess> controlPlane =
        due.stream().filter(RunningProcess::isControlPlane).toList();
    List<Step> steps = new ArrayList<>();
    if (!controlPlane.isEmpty()) {
      String effect = "Wait until etcd can spare a member.";
      steps.add(new Step("check-quorum", effect, this::awaitQuorumMargin));
    }
    for (RunningProcess target : due) {
      if (target.isSupervisor()) {
        steps.add(step(List.of(target), "", () -> replaceSupervisor(List.of(target.process()))));
      }
    }
    List<String> others = otherApiServers(spec);
    if (!others.isEmpty() && !controlPlane.isEmpty()) {
      steps.add(
          step(
              controlPlane,
              ", while clients use the other API servers",
              () -> {
                try (ApiServerDrain _ = ApiServerDrain.begin(spec, pki, others)) {
                  progress.accept("clients are redirected to the other API servers");
                  restart(controlPlane);
                }
              }));
    } else {
      steps.addAll(sequentialSteps(controlPlane));
    }
    for (RunningProcess target : due) {
      if (!target.isSupervisor() && !target.isControlPlane()) {
        steps.add(step(List.of(target), "", () -> restartNodeProcess(target)));
      }
    }
    return steps;
  }

  /** The clients of a gateway that has no others to take over wait until it listens again. */
  private void restartNodeProcess(RunningProcess target) throws IOException, InterruptedException {
    if (!spec.network().isHostNode()
        || spec.arguments().hasSharedGatewayAddress()
        || target.components().stream().noneMatch(name -> name.endsWith("/gateway"))) {
      restart(List.of(target));
      return;
    }
    try (var hold =
        new RestartSynDropRules(
            ClusterNetworkDefaults.HTTP_PORT, ClusterNetworkDefaults.HTTPS_PORT)) {
      hold.holdUntilListening(stopTimeout.plus(HEALTH_TIMEOUT));
      restart(List.of(target));
    }
  }

  private static Step step(List<RunningProcess> targets, String detail, Step.Action action) {
    String names = targets.stream().map(RunningProcess::name).collect(Collectors.joining(", "));
    return new Step("restart", "Restart %s%s.".formatted(names, detail), action);
  }

  /**
   * Restarts the control plane in sequence. A single etcd member restarts together with the API
   * server, which cannot work without it.
   */
  private List<Step> sequentialSteps(List<RunningProcess> controlPlane) {
    List<RunningProcess> together =
        controlPlane.stream()
            .filter(target ->
                target.components().contains(ProcessTopology.API_SERVER)
                    || (spec.members() == 1
                        && target.components().contains(ProcessTopology.etcdMemberName(1))))
            .toList();
    List<Step> steps = new ArrayList<>();
    for (RunningProcess target : controlPlane) {
      if (!together.contains(target)) {
        steps.add(
            step(List.of(target), "", this::awaitQuorumMargin)
                .andThen(() -> restart(List.of(target))));
      } else if (target.equals(together.getLast())) {
        steps.add(
            step(together, ", while clients wait", this::awaitQuorumMargin)
                .andThen(() -> restartWhileClientsWait(together)));
      }
    }
    return steps;
  }

  private void restartWhileClientsWait(List<RunningProcess> targets)
      throws IOException, InterruptedException {
    int before = restarts(targets);
    try (RestartSynDropRules hold = new RestartSynDropRules(spec.network().serverPort())) {
      hold.holdAll(REQUEST_GRACE.plus(stopTimeout.multipliedBy(targets.size())));
      progress.accept("holding new API connections during the restart");
      Thread.sleep(REQUEST_GRACE);
      for (RunningProcess target : targets.reversed()) {
        stop(List.of(target.process()), STOP_TIMEOUT_WHILE_CLIENTS_WAIT);
      }
      hold.holdUntilListening(HEALTH_TIMEOUT);
      awaitHealth(targets, before);
    }
  }

  /** Waits until enough etcd members are healthy to keep quorum while one restarts. */
  private void awaitQuorumMargin() throws IOException, InterruptedException {
    List<String> urls = spec.slot().etcdEndpoints(spec.members());
    EtcdQuorumWaiter.await(() -> EtcdMembership.quorumStatus(urls, pki), QUORUM_TIMEOUT);
  }

  /** Starts a supervisor in place of the old one, if there is one. */
  void replaceSupervisor(List<ProcessIdentity> old) throws IOException {
    // The new supervisor's JVM starts while the old one is still supervising.
    try (SupervisorProcess next = SupervisorProcess.start(spec)) {
      stop(old, stopTimeout);
      next.begin();
    }
    boolean started =
        Poller.until(
            HEALTH_TIMEOUT,
            () -> {
              try {
                return SupervisorStateFile.runningSupervisor(layout.state())
                    .filter(identity -> !old.contains(identity))
                    .isPresent();
              } catch (IOException unreadable) {
                return false;
              }
            });
    if (!started) {
      throw new IOException(
          "the supervisor did not start with %s; %s; %s"
              .formatted(
                  Release.current(),
                  ComponentLogFile.lastRelevantLine(layout.log(ProcessTopology.SUPERVISOR)),
                  recoveryHint()));
    }
    progress.accept("the supervisor runs " + Release.current());
  }

  private static void stop(List<ProcessIdentity> processes, Duration timeout) {
    processes.forEach(ProcessIdentity::terminate);
    if (!Poller.until(timeout, () -> processes.stream().noneMatch(ProcessIdentity::isAlive))) {
      processes.forEach(ProcessIdentity::kill);
    }
  }

  private void restart(List<RunningProcess> targets) throws IOException, InterruptedException {
    int before = restarts(targets);
    stop(targets.stream().map(RunningProcess::process).toList(), stopTimeout);
    awaitHealth(targets, before);
  }

  private void awaitHealth(List<RunningProcess> targets, int restartsBefore)
      throws IOException, InterruptedException {
    Poller poller = new Poller(HEALTH_TIMEOUT, INTERVAL);
    while (true) {
      Optional<ComponentReport> unhealthy = firstUnhealthy(targets);
      if (unhealthy.isEmpty()) {
        break;
      }
      if (restarts(targets) - restartsBefore >= MAX_RESTARTS || !poller.pause()) {
        throw new IOException(failureMessage(layout, unhealthy.get()));
      }
    }
    progress.accept(
        targets.stream()
                .flatMap(target -> target.components().stream())
                .collect(Collectors.joining(", "))
            + " healthy with "
            + Release.current());
  }

  private List<ComponentReport> reports(List<RunningProcess> targets) throws IOException {
    List<String> names = targets.stream().map(RunningProcess::name).toList();
    return SupervisorStateFile.read(layout.state()).stream()
        .filter(report -> names.contains(report.processName()))
        .toList();
  }

  /** Returns the highest restart count among these processes. */
  private int restarts(List<RunningProcess> targets) throws IOException {
    return reports(targets).stream().mapToInt(ComponentReport::restarts).max().orElse(0);
  }

  /** Returns a component that is not yet healthy in a new process, or empty if all are. */
  private Optional<ComponentReport> firstUnhealthy(List<RunningProcess> targets)
      throws IOException {
    List<ProcessIdentity> old = targets.stream().map(RunningProcess::process).toList();
    return reports(targets).stream()
        .filter(report ->
            report.phase() != ComponentPhase.RUNNING
                || report.process().filter(identity -> !old.contains(identity)).isEmpty())
        .findFirst();
  }

  static String failureMessage(ClusterDataDirLayout layout, ComponentReport report) {
    String line = ComponentLogFile.lastRelevantLine(layout.log(report.processName()));
    return "%s did not become healthy with %s (%s)%s; its log is %s; %s"
        .formatted(
            report.name(),
            Release.current(),
            report.problemOrPhase(),
            line.isEmpty() ? "" : "; " + line,
            layout.log(report.processName()),
            recoveryHint());
  }

  private static String recoveryHint() {
    return "fix the problem and run this command again, or roll back: install the previous release"
        + " and run it with that";
  }
}
