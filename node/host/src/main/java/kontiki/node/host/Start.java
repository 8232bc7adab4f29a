package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.node.host.bringup.Bringup;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.Reconfiguration;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.firewall.FirewallAdvice;
import kontiki.node.host.images.RuntimeRestart;
import kontiki.node.host.machine.BootService;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.machine.Packages;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.service.ServiceControl;
import kontiki.node.host.supervise.SupervisorProcess;
import picocli.CommandLine.Model.CommandSpec;

/** Starts a cluster from its spec. Shared by all commands that start components. */
final class Start {
  private final CommandSpec command;
  private final Timeline timeline;
  private final boolean yes;
  private final boolean checks;
  private final boolean service;

  /**
   * Creates a starter.
   *
   * @param command the command whose output streams are used
   * @param yes whether to install packages without prompting
   */
  Start(CommandSpec command, Timeline timeline, boolean yes) {
    this(command, timeline, yes, true, true);
  }

  private Start(
      CommandSpec command, Timeline timeline, boolean yes, boolean checks, boolean service) {
    this.service = service;
    this.command = command;
    this.timeline = timeline;
    this.yes = yes;
    this.checks = checks;
  }

  /** Returns a copy that runs or skips preflight checks ({@code --skip-phases preflight}). */
  Start checking(boolean wanted) {
    return new Start(command, timeline, yes, wanted, service);
  }

  /** Returns a copy that does or does not set up the systemd unit. */
  Start withService(boolean wanted) {
    return new Start(command, timeline, yes, checks, wanted);
  }

  /**
   * Starts the cluster. On a host set up by {@code init} or {@code join}, it runs under the systemd
   * unit.
   */
  void run(ClusterSpec cluster) throws IOException, InterruptedException {
    if (service && cluster.site().isMachine()) {
      enableService(cluster);
    }
    new Bringup(cluster, timeline).run();
  }

  /**
   * If the cluster is already running, applies the settings of {@code wanted} or renews expired
   * certificates, and returns true.
   *
   * @param hasNewRegistries whether registry settings were just saved, which containerd must pick
   *     up
   */
  boolean isUnneeded(ClusterSpec wanted, boolean hasNewRegistries)
      throws IOException, InterruptedException {
    if (Clusters.supervisor(wanted).isEmpty()) {
      return false;
    }
    ClusterSpec known = Clusters.in(wanted.dataDirectory()).orElse(wanted);
    ClusterSpec changed = known.withOutbound(wanted.outbound()).withArguments(wanted.arguments());
    if (hasNewRegistries && Reconfiguration.isPossible(known) || !changed.equals(known)) {
      new Reconfiguration(timeline).run(known, changed);
      for (NodePlace place : changed.places()) {
        Engine.refresh(changed, place.name());
      }
      RuntimeRestart.await(changed);
      out()
          .println(
              "The cluster in " + known.dataDirectory() + " is running with the new settings.");
      return true;
    }
    boolean isRenewed = new Bringup(known, timeline).renewCertificates();
    out()
        .println(
            "The cluster in "
                + known.dataDirectory()
                + " is already running; "
                + (isRenewed ? "expired certificates were renewed." : "nothing was changed."));
    out().println("'" + Called.NAME + " status' shows its components.");
    return true;
  }

  static boolean runs(ClusterSpec known) {
    return !new ClusterProcesses(known.id()).all().isEmpty();
  }

  /**
   * Installs missing packages and runs the preflight checks. Prints the problems and returns false
   * if they fail.
   *
   * @param isKnown whether the cluster already exists, so that resources on the host may be its own
   */
  boolean isPossible(ClusterSpec cluster, boolean isKnown)
      throws IOException, InterruptedException {
    if (!checks) {
      return true;
    }
    if (!installPackages(isKnown) || report(problems(cluster, isKnown))) {
      return false;
    }
    Preflight.warnings().forEach(this::warn);
    if (isKnown) {
      // A full disk must not prevent a restart: the kubelet frees space, and the pods may be
      // needed.
      Preflight.resources(cluster).forEach(this::warn);
    }
    FirewallAdvice.internal(cluster).forEach(advice -> warn(advice.text()));
    FirewallAdvice.external(cluster).forEach(advice -> warn(advice.text()));
    return true;
  }

  /** Sets up the systemd unit, and moves a supervisor that runs outside it into it. */
  void atBoot(ClusterSpec cluster) throws IOException {
    enableService(cluster);
    if (Clusters.supervisor(cluster).isPresent()
        && ServiceControl.isInCharge(cluster.layout())
        && !ServiceControl.isRunning()) {
      SupervisorProcess.replace(cluster);
    }
  }

  private void enableService(ClusterSpec cluster) {
    String byHand = "run '" + Called.NAME + " up' after a reboot";
    if (!Called.isInstalled() || !BootService.HERE.isAvailable()) {
      timeline.step("starting at boot requires systemd and the installed package: " + byHand);
      return;
    }
    try {
      if (BootService.HERE.enable(cluster.layout())) {
        timeline.step("enabled kontiki.service: this node starts at boot");
      }
    } catch (IOException refused) {
      warn("cannot enable kontiki.service (" + refused.getMessage() + "): " + byHand);
    }
  }

  void warn(String warning) {
    command.commandLine().getErr().println("warning: " + warning);
  }

  /** Returns the host's preflight problems; none if the cluster's processes are already running. */
  private static List<String> problems(ClusterSpec cluster, boolean isKnown) throws IOException {
    if (isKnown && runs(cluster)) {
      return List.of();
    }
    List<String> problems = isKnown ? Preflight.kernel(cluster) : Preflight.machine(cluster);
    problems.addAll(isKnown ? Preflight.ports(cluster) : Preflight.leftovers(cluster));
    return problems;
  }

  /** Installs missing packages, and returns whether all required packages are now present. */
  private boolean installPackages(boolean isKnown) throws IOException, InterruptedException {
    List<String> missing = isKnown ? Packages.missingToRun() : Packages.missing();
    if (missing.isEmpty()) {
      return true;
    }
    String names = String.join(" ", missing);
    if (!Packages.canInstall()) {
      report(List.of(Packages.advice(missing)));
      return false;
    }
    out().println("The cluster requires these distribution packages: " + names);
    if (!yes && !Consent.given("Install them with apt-get?")) {
      report(
          List.of(
              "packages are missing: run again with --yes, or 'apt-get install " + names + "'"));
      return false;
    }
    Packages.install(missing);
    timeline.step("installed packages: " + names);
    return true;
  }

  /** Prints each problem on its own line, and returns whether there were any. */
  boolean report(List<String> problems) {
    problems.forEach(problem -> command.commandLine().getErr().println("error: " + problem));
    return !problems.isEmpty();
  }

  private PrintWriter out() {
    return command.commandLine().getOut();
  }
}
