package kontiki.node.host;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.platform.Platform;
import kontiki.kvstore.cli.KvCommand;
import kontiki.kvstore.server.RestoreCommand;
import kontiki.node.reach.CheckIngressCommand;
import kontiki.node.reach.ReachCommand;
import kontiki.node.setup.cli.componentflags.KubernetesFlagPreprocessor;
import kontiki.node.setup.maintenance.carotation.CaPropagationWaiter;
import kontiki.node.setup.maintenance.carotation.LocalClusterAccess;
import kontiki.node.setup.maintenance.upgrade.WorkerSkewCheck;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ComponentLauncher;
import kontiki.orchestrator.cli.CtlCommand;
import kontiki.pki.ca.PkiCommand;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The table of top-level commands. Entries hold class names rather than class references, so that
 * printing the overview or running one command does not load the others. A test checks that each
 * class exists.
 */
public final class CommandTable {

  private CommandTable() {}

  /** A command's help group (empty if hidden), name, description and class name. */
  public record Entry(String group, String name, String description, String className) {
    private static final String RESTORE = "/kontiki/kvstore/server/RestoreCommand.class";

    /**
     * Adds the command to a command line.
     *
     * @param arguments the arguments to be parsed, if known; a large command builds only the
     *     subcommands that they name
     */
    public void addTo(CommandLine line, String... arguments) {
      Object command = newInstance();
      line.addSubcommand(
          name,
          switch (name) {
            case "kv" -> spec((KvCommand) command, arguments);
            case "ctl" -> ctl(new CtlCommand(List.of(arguments)));
            case "pki" -> new PkiCommand(new CaPropagationWaiter(), new LocalClusterAccess());
            default -> command;
          });
      if (isLongRunning()) {
        KubernetesFlagPreprocessor.install(Objects.requireNonNull(line.getSubcommands().get(name)));
      }
    }

    /** Adds two commands that need components on which the ctl module does not depend. */
    private static CommandLine ctl(CtlCommand ctl) {
      CommandLine line = new CommandLine(ctl);
      return line.getSubcommands().size() == 1
          ? line
          : line.addSubcommand(new CheckIngressCommand()).addSubcommand(new ReachCommand());
    }

    /**
     * Adds the kv commands that need the server's classes: {@code snapshot restore}, which users
     * expect next to {@code snapshot save}, and those that work on data directories. The launcher
     * runs client-only commands without these classes.
     */
    private static CommandSpec spec(KvCommand kv, String... arguments) {
      CommandSpec spec = kv.spec(arguments);
      if (CommandTable.class.getResource(RESTORE) != null) {
        kv.withOfflineStore(new OfflineStoreAdapter());
        kv.withClusters(ClusterLocator::existingDirectory);
        CommandLine snapshot = spec.subcommands().get("snapshot");
        if (snapshot != null) {
          snapshot.addSubcommand(new RestoreCommand());
        }
      }
      return spec;
    }

    /** Returns whether the command runs a long-lived component. */
    boolean isLongRunning() {
      return group.equals(COMPONENTS);
    }

    /** Throws if the command cannot run on this operating system, or with this control plane. */
    void checkCanRun() {
      if (!PORTABLE.contains(name)) {
        Platform.requireLinux(
            "'kontiki " + name + "'",
            "run it on a Linux host, or start a local cluster with 'kontiki up --container'");
      }
      if (name.equals("kubelet") || name.equals("proxy")) {
        try {
          WorkerSkewCheck.beforeComponentStarts();
        } catch (IOException refused) {
          throw new IllegalStateException(ErrorFormatter.text(refused), refused);
        }
      }
    }

    private Object newInstance() {
      try {
        return Class.forName(className).getDeclaredConstructor().newInstance();
      } catch (ClassNotFoundException | NoClassDefFoundError absent) {
        throw new IllegalStateException(
            "this build has no command '" + name + "': build it with 'mvn package'", absent);
      } catch (ReflectiveOperationException wrong) {
        throw new IllegalStateException("cannot instantiate the command '" + name + "'", wrong);
      }
    }
  }

  private static final String CLUSTER = "Single-host cluster";
  private static final String MACHINES = "Multi-node cluster";
  private static final String OPERATIONS = "Operating either kind of cluster";
  private static final String TOOLS = "Tools";
  private static final String COMPONENTS = "Individual components (started by 'up')";

  /** The commands that also run on macOS and Windows. The first four check for themselves. */
  private static final List<String> PORTABLE =
      List.of(
          ("up down status image ctl dashboard compose federation kv pki simulate envtest"
                  + " test-cluster completion etcd apiserver controllers scheduler")
              .split(" "));

  static final List<Entry> ENTRIES =
      List.of(
          new Entry(CLUSTER, "up", "Start a cluster.", "kontiki.node.setup.cli.up.UpCommand"),
          new Entry(
              CLUSTER,
              "down",
              "Stop the cluster and delete its data.",
              "kontiki.node.setup.cli.up.DownCommand"),
          new Entry(
              MACHINES,
              "init",
              "Set up a control plane on this host.",
              "kontiki.node.setup.cli.init.InitCommand"),
          new Entry(
              MACHINES,
              "join",
              "Join this host to a cluster.",
              "kontiki.node.setup.cli.join.JoinCommand"),
          new Entry(
              MACHINES,
              "token",
              "Create, list and delete bootstrap tokens.",
              "kontiki.node.setup.cli.token.TokenCommand"),
          new Entry(
              MACHINES,
              "config",
              "Print and validate configuration files.",
              "kontiki.node.setup.cli.config.KubeadmConfigCommand"),
          new Entry(
              MACHINES,
              "reset",
              "Undo 'init' or 'join' on this host.",
              "kontiki.node.setup.cli.reset.ResetCommand"),
          new Entry(
              MACHINES,
              "migrate",
              "Take over a kubeadm cluster.",
              "kontiki.node.setup.cli.migrate.MigrateCommand"),
          new Entry(
              OPERATIONS,
              "status",
              "Show the status of each component.",
              "kontiki.node.setup.cli.status.StatusCommand"),
          new Entry(
              OPERATIONS,
              "doctor",
              "Check the host and the cluster, and suggest fixes.",
              "kontiki.node.setup.cli.status.DoctorCommand"),
          new Entry(
              OPERATIONS,
              "cis",
              "Check this host against the CIS Kubernetes Benchmark.",
              "kontiki.node.setup.cli.cis.CisCommand"),
          new Entry(
              OPERATIONS,
              "image",
              "Load, list and remove images.",
              "kontiki.node.setup.cli.images.ImageCommand"),
          new Entry(
              OPERATIONS,
              "registry",
              "Set mirrors, CAs, credentials and a proxy for pulls.",
              "kontiki.node.setup.cli.images.RegistryCommand"),
          new Entry(
              OPERATIONS,
              "backup",
              "Back up the cluster to a file, or restore it.",
              "kontiki.node.setup.cli.backup.BackupCommand"),
          new Entry(
              OPERATIONS,
              "secrets",
              "Show and rotate the encryption key for Secrets.",
              "kontiki.node.setup.cli.secrets.SecretsCommand"),
          new Entry(
              OPERATIONS,
              "upgrade",
              "Restart the components on the installed version.",
              "kontiki.node.setup.cli.upgrade.UpgradeCommand"),
          new Entry(
              TOOLS,
              "ctl",
              "Work with the cluster's objects, as with kubectl.",
              "kontiki.orchestrator.cli.CtlCommand"),
          new Entry(
              TOOLS,
              "dashboard",
              "Show problems, objects and changes in a browser.",
              "kontiki.orchestrator.dashboard.DashboardCommand"),
          new Entry(
              TOOLS,
              "compose",
              "Run Compose files and Swarm stacks.",
              "kontiki.orchestrator.compose.ComposeCommand"),
          new Entry(
              TOOLS,
              "federation",
              "Roll out manifests to several clusters.",
              "kontiki.orchestrator.federation.FederationCommand"),
          new Entry(
              TOOLS,
              "kv",
              "Work with the datastore, as with etcdctl.",
              "kontiki.kvstore.cli.KvCommand"),
          new Entry(TOOLS, "pki", "Create and verify certificates.", "kontiki.pki.ca.PkiCommand"),
          new Entry(
              TOOLS,
              "monitoring",
              "Print the configuration for Prometheus.",
              "kontiki.node.setup.cli.monitoring.MonitoringCommand"),
          new Entry(
              TOOLS,
              "chaos",
              "Inject faults into a cluster and check its guarantees.",
              "kontiki.chaos.ChaosCommand"),
          new Entry(
              TOOLS,
              "simulate",
              "Add simulated nodes to a cluster.",
              "kontiki.bench.simulate.SimulateNodesCommand"),
          new Entry(
              TOOLS,
              "envtest",
              "Write a directory for controller-runtime's envtest.",
              "kontiki.node.setup.cli.envtest.EnvtestCommand"),
          new Entry(
              TOOLS,
              "test-cluster",
              "Run a control plane for tests, in memory.",
              "kontiki.orchestrator.embedded.TestClusterCommand"),
          new Entry(
              TOOLS,
              "completion",
              "Print a completion script for a shell.",
              "kontiki.node.host.CompletionCommand"),
          new Entry(
              COMPONENTS,
              "etcd",
              "An etcd-compatible datastore member.",
              "kontiki.kvstore.server.EtcdCommand"),
          new Entry(
              COMPONENTS,
              "apiserver",
              "The API server.",
              "kontiki.orchestrator.apiserver.ApiServerCommand"),
          new Entry(
              COMPONENTS,
              "controllers",
              "The controllers.",
              "kontiki.orchestrator.controllers.ControllersCommand"),
          new Entry(
              COMPONENTS,
              "scheduler",
              "The scheduler.",
              "kontiki.orchestrator.scheduler.SchedulerCommand"),
          new Entry(
              COMPONENTS, "kubelet", "The node agent.", "kontiki.node.kubelet.KubeletCommand"),
          new Entry(
              COMPONENTS,
              "proxy",
              "A node's Service proxy and pod network.",
              "kontiki.node.proxy.ProxyCommand"),
          new Entry(
              COMPONENTS,
              "gateway",
              "The Ingress gateway for external traffic.",
              "kontiki.node.gateway.GatewayCommand"),
          new Entry(
              COMPONENTS,
              "together",
              "Several components in one process.",
              "kontiki.node.host.TogetherCommand"),
          new Entry(
              "",
              "supervise",
              "Keep the components of a cluster running.",
              "kontiki.node.setup.cli.supervise.SuperviseCommand"),
          new Entry(
              "",
              "train",
              "Exercise the components once, for the AOT cache.",
              "kontiki.node.setup.cli.aot.AotTrainCommand"));

  /** Returns whether the command is a component that can share a process with others. */
  static boolean isComponent(String name) {
    return !name.equals(ComponentLauncher.TOGETHER)
        && find(name).filter(row -> row.group().equals(COMPONENTS)).isPresent();
  }

  public static Optional<Entry> find(String name) {
    return ENTRIES.stream().filter(row -> row.name().equals(name)).findFirst();
  }

  /** Renders the command list of the top-level help: the commands by group, then a quick start. */
  static String overview(CommandLine.Help help) {
    if (help.commandSpec().parent() != null) {
      return help.commandList();
    }
    StringBuilder text = new StringBuilder();
    for (String group : List.of(CLUSTER, MACHINES, OPERATIONS, TOOLS, COMPONENTS)) {
      text.append('\n').append(group).append(":\n");
      for (Entry row : ENTRIES) {
        if (row.group().equals(group)) {
          text.append(String.format("  %-12s %s%n", row.name(), row.description()));
        }
      }
    }
    return text.append(
            """

            Quick start:
              sudo ./kontiki up --nodes 2
              ./kontiki ctl create deployment web --image nginx
              ./kontiki ctl get pods
              ./kontiki status
              sudo ./kontiki down

            'kontiki help COMMAND' shows a command's options and examples.
            """
                .replace("./kontiki", ProgramName.NAME))
        .toString();
  }
}
