package kontiki.node.setup.cli.upgrade;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import kontiki.base.cli.ConfirmationPrompt;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.GroupCommand;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.cli.phase.CommandPhase;
import kontiki.node.setup.cli.phase.PhaseFlags;
import kontiki.node.setup.cli.phase.PhaseSubcommand;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.maintenance.upgrade.ComponentRollingRestart;
import kontiki.node.setup.maintenance.upgrade.HostUpgrade;
import kontiki.node.setup.maintenance.upgrade.UpgradePlan;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki upgrade}: restarts this host's components on the installed release. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "After a new release is installed, the components keep running the old one. These commands",
      "show and restart the outdated components, on this host or on all. Pods keep running."
    },
    subcommands = {
      UpgradeCommand.Plan.class,
      UpgradeCommand.Apply.class,
      UpgradeClusterCommand.class,
      UpgradeClusterCommand.Respond.class
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " upgrade plan       what would restart on this host",
      "  sudo " + ProgramName.IN_HELP + " upgrade apply      this host",
      "  sudo " + ProgramName.IN_HELP + " upgrade cluster    every host of a multi-node cluster"
    })
public final class UpgradeCommand extends GroupCommand {

  /**
   * Returns the cluster in the directory, which must be running. An interrupted upgrade may have
   * stopped its supervisor.
   */
  static ClusterSpec runningCluster(Path directory) throws IOException {
    ClusterSpec cluster =
        ClusterLocator.find(directory)
            .orElseThrow(() -> new IOException("there is no cluster in " + directory));
    if (ClusterLocator.supervisor(cluster).isEmpty()
        && !(ProgressMarker.UPGRADE.isSet(cluster.layout()) && ClusterStarter.isRunning(cluster))) {
      throw new IOException(
          "the cluster in %s is not running: '%s' starts it on the installed release"
              .formatted(directory, cluster.slot().command("up")));
    }
    return cluster;
  }

  static UpgradePlan plan(ClusterSpec cluster) {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    return UpgradePlan.of(cluster, new ProcessTopology(cluster, pki).processes());
  }

  static void confirmApiDowntime() throws IOException {
    if (!ConfirmationPrompt.confirm(
        "The API will be unavailable for a few seconds; pods keep running. Continue?")) {
      throw new IOException("nothing was changed: confirm the prompt, or use --yes");
    }
  }

  private static void printUpToDate(UpgradePlan plan, PrintWriter out) {
    out.println(
        "All components on this host already run " + plan.installed() + "; nothing was changed.");
  }

  @Command(
      name = "plan",
      description =
          "Show which processes would restart, and the release each one runs. Requires root.",
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " upgrade plan"})
  static final class Plan extends HostCommand {
    private static final String FORMAT = "%-16s %-32s %s";

    @Mixin private ClusterFlags dataDir = new ClusterFlags();

    @Override
    public Integer call() throws IOException {
      ClusterSpec cluster = runningCluster(dataDir.directory());
      UpgradePlan plan = plan(cluster);
      PrintWriter out = out();
      if (plan.outdated().isEmpty()) {
        printUpToDate(plan, out);
        return 0;
      }
      out.println(
          "The installed release is %s. These processes will restart, one at a time:"
              .formatted(plan.installed()));
      out.println();
      out.println(FORMAT.formatted("PROCESS", "RUNS", "ROLES"));
      for (UpgradePlan.RunningProcess part : plan.outdated()) {
        out.println(
            FORMAT.formatted(part.name(), part.release(), String.join(", ", part.components())));
      }
      out.println();
      out.println(
          "Pods keep running. To upgrade, run '" + cluster.slot().command("upgrade apply") + "'.");
      return 0;
    }
  }

  @Command(
      name = "apply",
      aliases = "node",
      subcommands = PhaseSubcommand.class,
      description = {
        "Restart the processes that do not run the installed release: the supervisor, then the"
            + " control plane, then the node components, each after the previous one is healthy.",
        "Pods keep running, and clients fail over to any other control planes. Requires root."
      },
      footer = {
        "",
        "Example:",
        "  sudo " + ProgramName.IN_HELP + " upgrade apply",
        "",
        "Running it again changes nothing, or resumes a failed upgrade."
      })
  static final class Apply extends HostCommand {
    @Mixin private ClusterFlags dataDir = new ClusterFlags();

    @Parameters(
        arity = "0..1",
        paramLabel = "VERSION",
        description = "The version that must be installed (default: any).")
    private @Nullable String version;

    @Option(
        names = {"-y", "--yes"},
        description = "Do not ask before making the API unavailable for a few seconds.")
    private boolean yes;

    @Mixin private PhaseFlags phases = new PhaseFlags();
    @Mixin private DryRunFlag dryRun = new DryRunFlag();

    @Override
    public Integer call() throws IOException, InterruptedException {
      PrintWriter out = out();
      Set<CommandPhase> selected = phases.selected();
      StepPrinter printer = new StepPrinter(out);
      Path directory = runningCluster(dataDir.directory()).dataDirectory();
      if (reportProblems(PreflightChecks.basicProblems(directory))) {
        return FAILED;
      }
      try (HostLock _ = HostLock.await(printer::step)) {
        // The command that held the lock may have changed or stopped the cluster.
        ClusterSpec cluster = runningCluster(directory);
        UpgradePlan plan = plan(cluster);
        checkVersion(plan.installed().version());
        UpgradePlan selectedPlan =
            plan.limitedTo(
                selected.contains(CommandPhase.CONTROL_PLANE),
                selected.contains(CommandPhase.KUBELET));
        List<Step> steps =
            new HostUpgrade(cluster, printer, printer::step)
                .steps(selectedPlan, selected.contains(CommandPhase.KUBELET));
        if (steps.isEmpty() && plan.outdated().isEmpty()) {
          printUpToDate(plan, out);
          return 0;
        }
        SavedSettingsCheck.require(cluster);
        List<String> otherServers = ComponentRollingRestart.otherApiServers(cluster);
        boolean interruptsApi =
            cluster.hasControlPlane()
                && otherServers.isEmpty()
                && selected.contains(CommandPhase.CONTROL_PLANE);
        if (interruptsApi && !yes && !dryRun.isSet() && !plan.outdated().isEmpty()) {
          confirmApiDowntime();
        }
        if (!dryRun.runOrPrint(steps, out)) {
          return 0;
        }
        if (!selectedPlan.outdated().equals(plan.outdated())) {
          out.println(
              "'%s' shows what is left to upgrade on this host."
                  .formatted(cluster.slot().command("upgrade plan")));
          return 0;
        }
        out.println("This host runs " + plan.installed() + ".");
        ClusterFlags.otherClusters(cluster.dataDirectory()).ifPresent(out::println);
        if (!otherServers.isEmpty()) {
          out.println("Upgrade the remaining control planes next, and then the other nodes.");
        }
      }
      return 0;
    }

    private void checkVersion(String installed) {
      if (version != null && !version.replaceFirst("^v", "").equals(installed)) {
        throw usageError(
            "the installed version is %s, not %s: install that version first"
                .formatted(installed, version));
      }
    }
  }
}
