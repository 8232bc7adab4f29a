package kontiki.node.host.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.backup.ClusterBackup;
import kontiki.node.host.backup.NodeTaskChannel;
import kontiki.node.host.backup.WorkDirectory;
import kontiki.node.host.bringup.HostLock;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.machine.PreflightChecks;
import kontiki.node.host.restore.BackupSource;
import kontiki.node.host.restore.DatastoreRollback;
import kontiki.node.host.restore.HostRestorer;
import kontiki.node.host.restore.NamespaceRestorer;
import kontiki.node.host.restore.RestoreMarker;
import kontiki.node.host.supervise.ClusterLocator;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup restore}: restores a cluster, a node or a namespace. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restore a cluster on a host that has none of the same name, and start it. Existing nodes"
          + " reconnect if the API server keeps its address. A local snapshot also replaces the"
          + " datastore of a stopped cluster.",
      "Requires root. If it is interrupted, run it again."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups --node worker-1",
      "  sudo " + ProgramName.IN_HELP + " backup restore --namespace shop --as shop-copy"
    })
final class BackupRestoreCommand extends HostCommand {
  @Parameters(arity = "0..1", paramLabel = "SOURCE", description = BackupAccessFlags.SOURCE_HELP)
  private @Nullable String source;

  @Option(names = "--id", paramLabel = "ID", description = BackupCommand.ID_HELP)
  private @Nullable String id;

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "Restore this node on an empty host, and join it to the running cluster.")
  private @Nullable String node;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      description = "With --node: the API server (default: the address in the backup).")
  private @Nullable String server;

  @Option(names = "--no-join", description = "With --node: only restore the files.")
  private boolean noJoin;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Restore only this namespace, into the running cluster.")
  private @Nullable String namespace;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "With --namespace: the name of the new namespace (default: the same).")
  private @Nullable String newName;

  @Option(
      names = "--to-node",
      paramLabel = "[OLD=]NEW",
      description = "With --namespace: the node for all volumes, or for those of OLD. Repeatable.")
  private List<String> newNodes = List.of();

  @Option(
      names = "--apiserver-advertise-address",
      paramLabel = "ADDRESS",
      description =
          "The address at which other nodes reach this host (default: the address in the backup).")
  private @Nullable String address;

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  @Mixin private BackupAccessFlags access = new BackupAccessFlags();
  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    StepPrinter printer = new StepPrinter(out());
    if (namespace != null) {
      return restoreNamespace(namespace, printer);
    }
    Path directory = dataDir.possibleDirectory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return Main.FAILED;
    }
    ClusterDataDirLayout layout = new ClusterDataDirLayout(directory);
    RestoreMarker marker = new RestoreMarker(layout);
    // A node takes the host's lock while it joins.
    try (HostLock _ = node == null ? HostLock.await(printer::step) : null) {
      Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(dataDir.name(), directory);
      Optional<String> interrupted = marker.backup();
      if (interrupted.isEmpty() && existing.isPresent()) {
        return rollBack(existing.get(), printer);
      }
      if (interrupted.isEmpty() && Files.exists(layout.pki())) {
        throw new IOException(
            layout.pki() + " already exists: move it away, because the backup has its own CAs");
      }
      interrupted.ifPresent(earlier -> printer.step("resuming the restore of " + earlier));
      marker.create();
      try (WorkDirectory work = WorkDirectory.lock(layout, "restore")) {
        BackupSource backup = open(id == null ? interrupted.orElse(null) : id, work, printer);
        var restorer = new HostRestorer(this, printer, backup, layout, work.path());
        var flags = new HostRestorer.Flags(dataDir.name(), address, server, !noJoin, yes);
        if (node != null) {
          restorer.restoreNode(node, flags);
          return 0;
        }
        return restorer.restoreControlPlane(flags) ? 0 : Main.FAILED;
      } finally {
        marker.removeIfUnused();
      }
    }
  }

  private void checkOptions() {
    if (namespace == null && (newName != null || !newNodes.isEmpty())) {
      throw usageError("--as and --to-node need --namespace");
    }
    if (node == null && (server != null || noJoin)) {
      throw usageError("--server and --no-join need --node");
    }
    if (namespace != null && (node != null || address != null)) {
      throw usageError(
          "--namespace restores into a running cluster: use --to-node for its volumes");
    }
    if (namespace == null && source == null) {
      throw usageError("name the SOURCE to restore, or a --namespace of the running cluster");
    }
    if (id != null && source != null && BackupAccessFlags.isFile(source)) {
      throw usageError("a file is one backup: omit --id");
    }
    for (String name : Stream.of(namespace, newName).filter(Objects::nonNull).toList()) {
      if (!name.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
        throw usageError("'" + name + "' is not the name of a namespace");
      }
    }
    if (newNodes.stream().anyMatch(one -> !one.matches("([a-z0-9.-]+=)?[a-z0-9][a-z0-9.-]*"))) {
      throw usageError("--to-node takes a node's name, or OLD=NEW");
    }
  }

  private BackupSource open(@Nullable String wanted, WorkDirectory work, StepPrinter printer)
      throws IOException {
    return access.open(source, wanted, dataDir, work.path().resolve("cache"), printer::step);
  }

  private int rollBack(ClusterSpec cluster, StepPrinter printer)
      throws IOException, InterruptedException {
    Path file = Path.of(Objects.requireNonNull(source));
    if (node != null || !Files.isRegularFile(file) || !ClusterBackup.isPlain(file)) {
      throw HostRestorer.clusterExists(cluster);
    }
    ClusterSpec restored;
    try (WorkDirectory work = WorkDirectory.lock(cluster.layout(), "restore")) {
      restored =
          DatastoreRollback.run(this, cluster, new BackupSource.FromFile(file, ""), work.path());
    }
    printer.step("restored the datastore");
    ClusterStarter starter = new ClusterStarter(this, printer, yes);
    if (!starter.runPreflight(restored, true)) {
      return Main.FAILED;
    }
    starter.run(restored);
    return 0;
  }

  private int restoreNamespace(String name, StepPrinter printer) throws IOException {
    ClusterSpec cluster = dataDir.controlPlane();
    Map<String, String> nodes = new HashMap<>();
    for (String move : newNodes) {
      int equals = move.indexOf('=');
      nodes.put(move.substring(0, Math.max(0, equals)), move.substring(equals + 1));
    }
    var request =
        new NamespaceRestorer.Request(name, Objects.requireNonNullElse(newName, name), nodes);
    try (WorkDirectory work = WorkDirectory.lock(cluster.layout(), "restore");
        ApiClient api = BackupCommand.connect(cluster)) {
      BackupSource backup = open(id, work, printer);
      List<String> failures =
          new NamespaceRestorer(new NodeTaskChannel(cluster, api), backup, request, printer::step)
              .run(Files.createDirectory(work.path().resolve("cluster")));
      if (reportProblems(failures)) {
        throw new IOException("the other objects are restored: fix the causes, and run this again");
      }
      out().printf("Namespace %s is restored from backup %s.%n", request.target(), backup.id());
    }
    return 0;
  }
}
