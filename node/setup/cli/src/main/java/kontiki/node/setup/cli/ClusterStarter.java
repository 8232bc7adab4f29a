package kontiki.node.setup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.node.setup.bootstrap.start.ClusterReconfigurer;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.containerd.RuntimeRestartWaiter;
import kontiki.node.setup.host.firewall.FirewallAdvice;
import kontiki.node.setup.host.packages.SystemPackages;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.host.systemd.SystemdUnit;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.node.setup.supervisor.SupervisorProcess;

/** Starts a cluster from its spec. Shared by all commands that start components. */
public final class ClusterStarter {
  private final HostCommand command;
  private final StepPrinter printer;
  private final boolean yes;
  private final boolean runsPreflight;
  private final boolean enablesService;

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
   * Creates a starter for a command that may skip phases.
   *
   * @param enablesService whether to set up the systemd unit
   */
  public ClusterStarter(
      HostCommand command,
      StepPrinter printer,
      boolean yes,
      boolean runsPreflight,
      boolean enablesService) {
    this.enablesService = enablesService;
    this.command = command;
    this.printer = printer;
    this.yes = yes;
    this.runsPreflight = runsPreflight;
  }

  /** Starts the cluster, under the systemd unit if {@code init} or {@code join} set it up. */
  public void run(ClusterSpec cluster) throws IOException, InterruptedException {
    if (enablesService && cluster.network().isHostNode()) {
      enableService(cluster);
    }
    new ClusterUpSequence(cluster, printer).run();
  }

  /**
   * If the cluster is already running, applies the settings of {@code wanted} or renews expired
   * certificates, and returns true.
   *
   * @param hasNewRegistries whether registry settings were just saved, which containerd must pick
   *     up
   */
  public boolean updateIfRunning(ClusterSpec wanted, boolean hasNewRegistries)
      throws IOException, InterruptedException {
    if (ClusterLocator.supervisor(wanted).isEmpty()) {
      return false;
    }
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
      if (!JvmRole.SUPERVISOR.options(changed).equals(JvmRole.SUPERVISOR.options(existing))) {
        SupervisorProcess.replace(changed);
      }
      ContainerdSetup.refresh(changed);
      RuntimeRestartWaiter.await(changed);
      out.println(
          "The cluster in " + existing.dataDirectory() + " is running with the new settings.");
      return true;
    }
    boolean isRenewed = new ClusterUpSequence(existing, printer).renewCertificates();
    out.println(
        "The cluster in "
            + existing.dataDirectory()
            + " is already running; "
            + (isRenewed ? "expired certificates were renewed." : "nothing was changed."));
    out.println("'" + existing.slot().command("status") + "' shows its components.");
    return true;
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

  /**
   * Installs missing packages and runs the preflight checks. Prints the problems and returns false
   * if they fail.
   *
   * @param exists whether the cluster already exists, so that resources on the host may be its own
   */
  public boolean runPreflight(ClusterSpec cluster, boolean exists)
      throws IOException, InterruptedException {
    HostClusters.LOCAL.checkCanStart(cluster);
    if (!runsPreflight) {
      return true;
    }
    if (!installPackages(exists) || command.reportProblems(problems(cluster, exists))) {
      return false;
    }
    PreflightChecks.warnings().forEach(command::warn);
    if (exists) {
      // A full disk must not prevent a restart: the kubelet frees space, and the pods may be
      // needed.
      PreflightChecks.resourceProblems(cluster).forEach(command::warn);
    }
    FirewallAdvice.internal(cluster).forEach(advice -> command.warn(advice.text()));
    FirewallAdvice.external(cluster).forEach(advice -> command.warn(advice.text()));
    return true;
  }

  /** Sets up the systemd unit, and moves a supervisor that runs outside it into it. */
  public void startAtBoot(ClusterSpec cluster) throws IOException {
    enableService(cluster);
    if (ClusterLocator.supervisor(cluster).isPresent()
        && SystemdServiceControl.isManagedByUnit(cluster.layout())
        && !SystemdServiceControl.isRunning()) {
      SupervisorProcess.replace(cluster);
    }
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

  /** Installs missing packages, and returns whether all required packages are now present. */
  private boolean installPackages(boolean exists) throws IOException, InterruptedException {
    SystemPackages.cleanUp();
    List<String> missing = exists ? SystemPackages.missingToRun() : SystemPackages.missing();
    if (missing.isEmpty()) {
      return true;
    }
    String names = String.join(" ", missing);
    if (!SystemPackages.canInstall()) {
      command.reportProblems(
          List.of("packages are missing: " + SystemPackages.installHint(missing)));
      return false;
    }
    command.out().println("The cluster requires these distribution packages: " + names);
    if (!yes && !ConfirmationPrompt.confirm("Install them with apt-get?")) {
      command.reportProblems(
          List.of(
              "packages are missing: run again with --yes, or 'apt-get install " + names + "'"));
      return false;
    }
    SystemPackages.install(missing, command::warn);
    printer.step("installed packages: " + names);
    return true;
  }
}
