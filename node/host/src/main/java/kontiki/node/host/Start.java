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

/** Starts what a description says: what every command that starts something has in common. */
final class Start {
  private final CommandSpec command;
  private final Timeline timeline;
  private final boolean yes;
  private final boolean checks;
  private final boolean service;

  /**
   * A start.
   *
   * @param command whose output it is
   * @param yes packages are installed without a question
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

  /** The same, which checks the machine before or does not: {@code --skip-phases preflight}. */
  Start checking(boolean wanted) {
    return new Start(command, timeline, yes, wanted, service);
  }

  /** The same, which sets up the systemd unit of a machine or does not. */
  Start withService(boolean wanted) {
    return new Start(command, timeline, yes, checks, wanted);
  }

  /** Starts the cluster: on a machine of {@code init} or {@code join}, under the systemd unit. */
  void run(ClusterSpec cluster) throws IOException, InterruptedException {
    if (service && cluster.site().isMachine()) {
      enableService(cluster);
    }
    new Bringup(cluster, timeline).run();
  }

  /**
   * Whether the cluster runs already. Then it gets the settings of {@code wanted}, and certificates
   * that have expired are renewed.
   *
   * @param hasNewRegistries registry settings were just stored, which containerd is to follow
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
      out().println("The cluster in " + known.dataDirectory() + " runs with the new settings.");
      return true;
    }
    boolean isRenewed = new Bringup(known, timeline).renewCertificates();
    out()
        .println(
            "The cluster in "
                + known.dataDirectory()
                + " runs already; "
                + (isRenewed ? "what had expired is renewed." : "nothing was changed."));
    out().println("'" + Called.NAME + " status' shows its parts.");
    return true;
  }

  static boolean runs(ClusterSpec known) {
    return !new ClusterProcesses(known.id()).all().isEmpty();
  }

  /**
   * Whether the machine has what it needs; if not, what is missing was told.
   *
   * @param isKnown it was here before, so what is there may be its own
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
      // A full disk is no reason to stay down: the kubelet frees space, and pods may be needed.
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
    String byHand = "after a boot '" + Called.NAME + " up' brings this machine back";
    if (!Called.isInstalled() || !BootService.HERE.isAvailable()) {
      timeline.step("no service without systemd and the package: " + byHand);
      return;
    }
    try {
      if (BootService.HERE.enable(cluster.layout())) {
        timeline.step("the service kontiki is enabled: this machine comes back when it boots");
      }
    } catch (IOException refused) {
      warn("the service kontiki is not enabled (" + refused.getMessage() + "): " + byHand);
    }
  }

  void warn(String warning) {
    command.commandLine().getErr().println("warning: " + warning);
  }

  /** Of the machine, if there is something to start; parts that run on need nothing more. */
  private static List<String> problems(ClusterSpec cluster, boolean isKnown) throws IOException {
    if (isKnown && runs(cluster)) {
      return List.of();
    }
    List<String> problems = isKnown ? Preflight.kernel(cluster) : Preflight.machine(cluster);
    problems.addAll(isKnown ? Preflight.ports(cluster) : Preflight.leftovers(cluster));
    return problems;
  }

  /** Whether everything that is needed is there now. */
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
    out().println("A cluster needs these packages of your distribution: " + names);
    if (!yes && !Consent.given("Install them with apt-get?")) {
      report(
          List.of(
              "packages are missing: run again with --yes, or 'apt-get install " + names + "'"));
      return false;
    }
    Packages.install(missing);
    timeline.step("packages are installed: " + names);
    return true;
  }

  /** Prints problems, one a line; whether there was any. */
  boolean report(List<String> problems) {
    problems.forEach(problem -> command.commandLine().getErr().println("error: " + problem));
    return !problems.isEmpty();
  }

  private PrintWriter out() {
    return command.commandLine().getOut();
  }
}
