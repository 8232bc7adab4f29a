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

/** Lets what runs on this machine go on with the release that is installed. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "After another release was installed, what runs goes on with the one before. These commands",
      "show it, and restart it on this machine with the new one, while pods run on."
    },
    subcommands = {UpgradeCommand.Plan.class, UpgradeCommand.Apply.class},
    footer = {
      "",
      "Examples, on one machine after the other, control planes first:",
      "  sudo " + Called.IN_HELP + " upgrade plan",
      "  sudo " + Called.IN_HELP + " upgrade apply"
    })
public final class UpgradeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** Made by the executable. */
  public UpgradeCommand() {}

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return 0;
  }

  /** Which machine's part of a cluster is meant. */
  static final class Place {
    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "Where the cluster lives (default: where one runs, or /var/lib/kontiki).")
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
                + " does not run: '"
                + Called.NAME
                + " up' starts it with the release that is installed");
      }
      return cluster;
    }
  }

  private static UpgradePlan plan(ClusterSpec cluster) {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    return UpgradePlan.of(cluster, new Topology(cluster, pki).processes());
  }

  private static void tellNothing(UpgradePlan plan, PrintWriter out) {
    out.println("Everything on this machine runs " + plan.installed() + "; nothing was changed.");
    out.flush();
  }

  /** Shows what it would do. */
  @Command(
      name = "plan",
      mixinStandardHelpOptions = true,
      description = "Show of which release each process is, and what would restart. Needs root.",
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
      out.println("Installed is " + plan.installed() + ". These restart, one after another:");
      out.println();
      out.println(FORMAT.formatted("PROCESS", "RUNS", "ROLES"));
      for (UpgradePlan.Part part : plan.due()) {
        out.println(FORMAT.formatted(part.name(), part.release(), String.join(", ", part.roles())));
      }
      out.println();
      out.println("Pods run on. '" + Called.NAME + " upgrade apply' does it.");
      out.flush();
      return 0;
    }
  }

  /** Does it. */
  @Command(
      name = "apply",
      aliases = "node",
      subcommands = StepCommand.class,
      mixinStandardHelpOptions = true,
      description = {
        "Restart what runs another release than the installed one: first the supervisor, then the"
            + " control plane, then the node's parts, each when the one before is healthy.",
        "Pods run on. Where there are other control planes, clients go on with them meanwhile."
            + " Needs root."
      },
      footer = {
        "",
        "Example:",
        "  sudo " + Called.IN_HELP + " upgrade apply",
        "",
        "A second run changes nothing; one after a failure goes on."
      })
  static final class Apply implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Place place = new Place();

    @Parameters(
        arity = "0..1",
        paramLabel = "VERSION",
        description = "The one that must be installed (default: whichever is).")
    private @Nullable String version;

    @Option(
        names = {"-y", "--yes"},
        description = "Do not ask where clients of the API have to wait for some seconds.")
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
            && !Consent.given("Clients of the API wait for some seconds; pods run on. Go on?")) {
          throw new IOException("nothing was changed: confirm it, or use --yes");
        }
        PkiDirectory pki = new Bringup(cluster, timeline).issue();
        UpgradePlan chosen =
            plan.limitedTo(wanted.contains(Step.CONTROL_PLANE), wanted.contains(Step.KUBELET));
        new Upgrade(cluster, pki, timeline::step).run(chosen);
        if (!chosen.due().equals(plan.due())) {
          out.println("'" + Called.NAME + " upgrade plan' shows what is left on this machine.");
          return 0;
        }
        out.println("This machine runs " + plan.installed() + ".");
        if (!others.isEmpty()) {
          out.println("Go on with the next control plane, and with the other machines after them.");
        }
        out.flush();
      }
      return 0;
    }

    private void checkVersion(String installed) {
      if (version != null && !version.replaceFirst("^v", "").equals(installed)) {
        throw new ParameterException(
            spec.commandLine(),
            "installed is " + installed + ", not " + version + ": install that first");
      }
    }
  }
}
