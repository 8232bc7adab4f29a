package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import kontiki.node.host.bringup.Bringup;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.supervise.Topology;
import kontiki.node.host.upgrade.Upgrade;
import kontiki.node.host.upgrade.UpgradePlan;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki upgrade}: restarts this host's components on the installed release. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "After a new release is installed, the components keep running the old one. These commands",
      "show and restart the outdated components on this host. Pods keep running."
    },
    subcommands = {UpgradeCommand.Plan.class, UpgradeCommand.Apply.class},
    footer = {
      "",
      "Examples (upgrade one host at a time, control planes first):",
      "  sudo " + Called.IN_HELP + " upgrade plan",
      "  sudo " + Called.IN_HELP + " upgrade apply"
    })
public final class UpgradeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  public UpgradeCommand() {}

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return 0;
  }

  /** A picocli mixin that selects the cluster. */
  static final class Place {
    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
    private @Nullable Path dataDirectory;

    ClusterSpec cluster() throws IOException {
      Path folder = Clusters.folder(dataDirectory);
      ClusterSpec cluster =
          Clusters.in(folder)
              .orElseThrow(() -> new IOException("there is no cluster in " + folder));
      if (Clusters.supervisor(cluster).isEmpty()) {
        throw new IOException(
            "the cluster in "
                + folder
                + " is not running: '"
                + Called.NAME
                + " up' starts it on the installed release");
      }
      return cluster;
    }
  }

  private static UpgradePlan plan(ClusterSpec cluster) {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    return UpgradePlan.of(cluster, new Topology(cluster, pki).processes());
  }

  private static void tellNothing(UpgradePlan plan, PrintWriter out) {
    out.println(
        "All components on this host already run " + plan.installed() + "; nothing was changed.");
    out.flush();
  }

  /** {@code kontiki upgrade plan}. */
  @Command(
      name = "plan",
      mixinStandardHelpOptions = true,
      description =
          "Show which processes would restart, and the release each one runs. Requires root.",
      footer = {"", "Example:", "  sudo " + Called.IN_HELP + " upgrade plan"})
  static final class Plan implements Callable<Integer> {
    private static final String FORMAT = "%-16s %-32s %s";

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Place place = new Place();

    @Override
    public Integer call() throws IOException {
      UpgradePlan plan = plan(place.cluster());
      PrintWriter out = spec.commandLine().getOut();
      if (plan.due().isEmpty()) {
        tellNothing(plan, out);
        return 0;
      }
      out.println(
          "The installed release is "
              + plan.installed()
              + ". These processes will restart, one at a time:");
      out.println();
      out.println(FORMAT.formatted("PROCESS", "RUNS", "ROLES"));
      for (UpgradePlan.Part part : plan.due()) {
        out.println(FORMAT.formatted(part.name(), part.release(), String.join(", ", part.roles())));
      }
      out.println();
      out.println("Pods keep running. To upgrade, run '" + Called.NAME + " upgrade apply'.");
      out.flush();
      return 0;
    }
  }

  /** {@code kontiki upgrade apply}. */
  @Command(
      name = "apply",
      aliases = "node",
      subcommands = StepCommand.class,
      mixinStandardHelpOptions = true,
      description = {
        "Restart the processes that do not run the installed release: the supervisor, then the"
            + " control plane, then the node components, each after the previous one is healthy.",
        "Pods keep running, and clients fail over to any other control planes. Requires root."
      },
      footer = {
        "",
        "Example:",
        "  sudo " + Called.IN_HELP + " upgrade apply",
        "",
        "Running it again changes nothing, or resumes a failed upgrade."
      })
  static final class Apply implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Place place = new Place();

    @Parameters(
        arity = "0..1",
        paramLabel = "VERSION",
        description = "The version that must be installed (default: any).")
    private @Nullable String version;

    @Option(
        names = {"-y", "--yes"},
        description = "Do not ask before making the API unavailable for a few seconds.")
    private boolean yes;

    @Mixin private Steps steps = new Steps();

    @Override
    public Integer call() throws IOException, InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      Set<Step> wanted = steps.wanted();
      Timeline timeline = new Timeline(out);
      ClusterSpec cluster = place.cluster();
      if (new Start(spec, timeline, true).report(Preflight.basics(cluster.dataDirectory()))) {
        return Main.FAILED;
      }
      try (MachineLock lock = MachineLock.take()) {
        assert lock != null;
        UpgradePlan plan = plan(cluster);
        checkVersion(plan.installed().version());
        if (plan.due().isEmpty()) {
          tellNothing(plan, out);
          return 0;
        }
        List<String> others = Upgrade.others(cluster);
        boolean isAway =
            cluster.hasControlPlane() && others.isEmpty() && wanted.contains(Step.CONTROL_PLANE);
        if (isAway
            && !yes
            && !Consent.given(
                "The API will be unavailable for a few seconds; pods keep running. Continue?")) {
          throw new IOException("nothing was changed: confirm the prompt, or use --yes");
        }
        PkiDirectory pki = new Bringup(cluster, timeline).issue();
        UpgradePlan chosen =
            plan.limitedTo(wanted.contains(Step.CONTROL_PLANE), wanted.contains(Step.KUBELET));
        new Upgrade(cluster, pki, timeline::step).run(chosen);
        if (!chosen.due().equals(plan.due())) {
          out.println(
              "'" + Called.NAME + " upgrade plan' shows what is left to upgrade on this host.");
          return 0;
        }
        out.println("This host runs " + plan.installed() + ".");
        if (!others.isEmpty()) {
          out.println("Upgrade the remaining control planes next, and then the other nodes.");
        }
        out.flush();
      }
      return 0;
    }

    private void checkVersion(String installed) {
      if (version != null && !version.replaceFirst("^v", "").equals(installed)) {
        throw new ParameterException(
            spec.commandLine(),
            "the installed version is "
                + installed
                + ", not "
                + version
                + ": install that version first");
      }
    }
  }
}
