package kontiki.node.setup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import kontiki.base.cli.ConfirmationPrompt;
import kontiki.base.cli.Step;
import kontiki.kvstore.server.StoppedMemberSnapshot;
import kontiki.node.setup.bootstrap.start.ClusterReconfigurer;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence.NotReadyHandler;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.containerd.RuntimeRestartWaiter;
import kontiki.node.setup.host.firewall.FirewallAdvice;
import kontiki.node.setup.host.packages.SeLinuxPolicy;
import kontiki.node.setup.host.packages.SystemPackages;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.host.systemd.SystemdUnit;
import kontiki.node.setup.maintenance.backup.restore.OtherMembers;
import kontiki.node.setup.maintenance.backup.restore.RestoreMarker;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.SupervisorProcess;

/**
 * The steps that all commands which start components have in common.
 *
 * @param enablesService whether to set up the systemd unit
 */
public record ClusterStarter(
    HostCommand command,
    StepPrinter printer,
    boolean yes,
    boolean runsPreflight,
    boolean enablesService) {
  private static final String ENABLE_EFFECT =
      "With systemd and the package, enable kontiki.service and write its drop-in.";

  /**
   * Creates a starter.
   *
   * @param command the command whose output streams are used
   * @param yes whether to install packages without prompting
   */
  public ClusterStarter(HostCommand command, StepPrinter printer, boolean yes) {
    this(command, printer, yes, true, true);
  }

  /**
   * Returns the steps that start the cluster once its spec is written, under the systemd unit if
   * {@code init} or {@code join} set it up.
   */
  public List<Step> start(ClusterSpec cluster) {
    List<Step> steps = new ArrayList<>();
    if (enablesService && cluster.network().isHostNode()) {
      steps.add(new Step("enable-service", ENABLE_EFFECT, () -> enableService(cluster)));
    }
    steps.addAll(new ClusterUpSequence(cluster, printer).steps(NotReadyHandler.FAIL));
    return steps;
  }

  /**
   * Returns the step that gives a started cluster the settings of {@code wanted}, or else renews
   * its expired certificates.
   *
   * @param hasNewRegistries whether an earlier step has changed the registry settings, which
   *     containerd must pick up
   */
  public Step update(ClusterSpec wanted, BooleanSupplier hasNewRegistries) {
    return new Step(
        "apply-settings",
        "Restart the components whose settings change, or else renew expired certificates.",
        () -> update(wanted, hasNewRegistries.getAsBoolean()));
  }

  private void update(ClusterSpec wanted, boolean hasNewRegistries)
      throws IOException, InterruptedException {
    PrintWriter out = command.out();
    ClusterSpec existing = ClusterLocator.find(wanted.dataDirectory()).orElse(wanted);
    ClusterSpec changed =
        (wanted.ingress().gateway() ? existing.withGateway() : existing)
            .withOutbound(wanted.outbound())
            .withArguments(wanted.arguments())
            .withNetwork(existing.network().withMoreSans(wanted.network().extraSans()));
    if (hasNewRegistries && ClusterReconfigurer.isSupported(existing)
        || !changed.equals(existing)) {
      new ClusterReconfigurer(printer).run(existing, changed);
      ContainerdSetup.refresh(changed);
      RuntimeRestartWaiter.await(changed);
      out.println(
          "The cluster in " + existing.dataDirectory() + " is running with the new settings.");
      return;
    }
    boolean isRenewed = new ClusterUpSequence(existing, printer).renewCertificates();
    out.println(
        "The cluster in "
            + existing.dataDirectory()
            + " is already running; "
            + (isRenewed ? "expired certificates were renewed." : "nothing was changed."));
    out.println("'" + existing.slot().command("status") + "' shows its components.");
  }

  /** Returns the step that saves a KubeletConfiguration for this host; none if it is empty. */
  public static List<Step> saveKubeletConfig(ClusterSpec cluster, String document) {
    var directory = new KubeletConfigDirectory(cluster, cluster.network().node());
    String effect =
        "Save the KubeletConfiguration in %s.".formatted(cluster.layout().nodeSettings());
    return document.isEmpty()
        ? List.of()
        : List.of(
            new Step("save-kubelet-config", effect, () -> directory.saveKubeadmConfig(document)));
  }

  public static boolean isRunning(ClusterSpec existing) {
    return !new ClusterProcessFinder(existing.id()).all().isEmpty();
  }

  /** Applies {@code --gateway} to an existing cluster. */
  public static ClusterSpec withGateway(ClusterSpec existing) throws IOException {
    if (!existing.hasControlPlane() || !existing.runsNodes()) {
      throw new IOException(
          "--gateway needs a host that runs both a control plane and Kontiki's kubelet: use it on"
              + " such a host, or run '"
              + ProgramName.NAME
              + " gateway' as a service here");
    }
    return existing.withGateway();
  }

  /** Returns the error for a change that only a stopped cluster allows. */
  public static IOException mustStop(ClusterSpec cluster, String setting) {
    return new IOException(
        "the cluster in %s is running %s: stop it with '%s' first"
            .formatted(
                cluster.dataDirectory(), setting, cluster.slot().command("down --keep-data")));
  }

  /** Returns the step of {@link #checkHost}, which then also checks that the data may be served. */
  public Step preflight(ClusterSpec cluster, boolean exists) {
    return checkHost(cluster, exists).andThen(() -> requireCurrentData(cluster));
  }

  private static void requireCurrentData(ClusterSpec cluster) throws IOException {
    ClusterDataDirLayout layout = cluster.layout();
    new RestoreMarker(layout).requireFinished();
    OptionalLong clusterId =
        StoppedMemberSnapshot.clusterId(layout.store(ClusterNetworkDefaults.memberName(1)));
    if (clusterId.isPresent() && !isRunning(cluster)) {
      OtherMembers.requireNotReplaced(cluster, clusterId.getAsLong());
    }
  }

  /**
   * Returns the step that installs missing packages and checks the host.
   *
   * @param exists whether the cluster already exists, so that resources on the host may be its own
   */
  public Step checkHost(ClusterSpec cluster, boolean exists) {
    if (!runsPreflight) {
      return new Step(
          "check-other-clusters",
          "Check that no other cluster on this host is in the way.",
          () -> HostClusters.LOCAL.checkCanStart(cluster));
    }
    List<String> missing = exists ? SystemPackages.missingToRun() : SystemPackages.missing();
    return new Step(
        "preflight",
        (missing.isEmpty() ? "" : "Install " + String.join(", ", missing) + ". ")
            + "Load kernel modules, and check the host.",
        () -> {
          HostClusters.LOCAL.checkCanStart(cluster);
          installPackages(missing);
          command.failIfAny(problems(cluster, exists));
          printWarnings(cluster, exists);
        });
  }

  private void printWarnings(ClusterSpec cluster, boolean exists) throws IOException {
    PreflightChecks.warnings().forEach(command::warn);
    if (exists) {
      // A full disk must not prevent a restart: the kubelet frees space, and the pods may be
      // needed.
      PreflightChecks.resourceProblems(cluster).forEach(command::warn);
      SeLinuxPolicy.problem().ifPresent(command::warn);
    }
    FirewallAdvice.internal(cluster).forEach(advice -> command.warn(advice.text()));
    FirewallAdvice.external(cluster).forEach(advice -> command.warn(advice.text()));
  }

  /** Returns the step that enables the systemd unit, and moves a running supervisor into it. */
  public Step startAtBoot(ClusterSpec cluster) {
    return new Step(
        "enable-service",
        ENABLE_EFFECT,
        () -> {
          enableService(cluster);
          if (ClusterLocator.supervisor(cluster).isPresent()
              && SystemdServiceControl.isManagedByUnit(cluster.layout())
              && !SystemdServiceControl.isRunning()) {
            SupervisorProcess.replace(cluster);
          }
        });
  }

  private void enableService(ClusterSpec cluster) {
    String manualHint = "run '" + ProgramName.NAME + " up' after a reboot";
    if (!ProgramName.isInstalled() || !SystemdUnit.LOCAL.isAvailable()) {
      printer.step("starting at boot requires systemd and the installed package: " + manualHint);
      return;
    }
    try {
      if (SystemdUnit.LOCAL.enable(cluster.layout())) {
        printer.step("enabled kontiki.service: this node starts at boot");
      }
    } catch (IOException failure) {
      command.warn("cannot enable kontiki.service (" + failure.getMessage() + "): " + manualHint);
    }
  }

  /** Returns the host's preflight problems; none if the cluster's processes are already running. */
  private static List<String> problems(ClusterSpec cluster, boolean exists) throws IOException {
    if (exists && isRunning(cluster)) {
      return List.of();
    }
    List<String> problems =
        exists ? PreflightChecks.kernelProblems(cluster) : PreflightChecks.hostProblems(cluster);
    problems.addAll(
        exists ? PreflightChecks.portConflicts(cluster) : PreflightChecks.conflicts(cluster));
    return problems;
  }

  private void installPackages(List<String> missing) throws IOException, InterruptedException {
    SystemPackages.cleanUp();
    if (missing.isEmpty()) {
      return;
    }
    String names = String.join(" ", missing);
    if (!SystemPackages.canInstall()) {
      throw new IOException("packages are missing: " + SystemPackages.installHint(missing));
    }
    command.out().println("The cluster requires these distribution packages: " + names);
    if (!yes && !ConfirmationPrompt.confirm("Install them with apt-get?")) {
      throw new IOException(
          "packages are missing: run again with --yes, or 'apt-get install " + names + "'");
    }
    SystemPackages.install(missing, command::warn);
    printer.step("installed packages: " + names);
  }
}
