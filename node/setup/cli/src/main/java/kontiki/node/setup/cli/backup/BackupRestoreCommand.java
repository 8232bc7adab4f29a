package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.WorkDirectory;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.DatastoreRollback;
import kontiki.node.setup.maintenance.backup.restore.HostCommands;
import kontiki.node.setup.maintenance.backup.restore.HostRestorer;
import kontiki.node.setup.maintenance.backup.restore.RestoreMarker;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup restore}: restores a cluster, a node, a namespace or a PVC. */
@Command(
    name = "restore",
    description = {
      "Restore a cluster on a host that has none of the same name, and start it. Existing nodes"
          + " reconnect if the API server keeps its address. A local snapshot also replaces the"
          + " datastore of a stopped cluster.",
      "Requires root. If it is interrupted, run it again. If something cannot be restored, it"
          + " restores the rest and exits with code 1."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups --node worker-1",
      "  sudo " + ProgramName.IN_HELP + " backup restore --namespace shop --as shop-copy",
      "  sudo " + ProgramName.IN_HELP + " backup restore -n shop --pvc data --id 20260131-030000"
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

  @Mixin private NamespaceRestoreFlags namespace = new NamespaceRestoreFlags();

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
    if (namespace.isGiven()) {
      ClusterSpec cluster = dataDir.controlPlane();
      try (WorkDirectory work = lock(cluster.layout())) {
        namespace.restore(this, cluster, open(id, work, printer), work.path());
      }
      return 0;
    }
    Path directory = dataDir.possibleDirectory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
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
      try (WorkDirectory work = lock(layout)) {
        BackupSource backup = open(id == null ? interrupted.orElse(null) : id, work, printer);
        return restoreHost(backup, layout, work.path(), printer);
      } finally {
        marker.removeIfUnused();
      }
    }
  }

  private static WorkDirectory lock(ClusterDataDirLayout layout) throws IOException {
    return WorkDirectory.tryLock(layout, "restore")
        .orElseThrow(() -> new IOException("another restore is running on this host: wait for it"));
  }

  private int restoreHost(
      BackupSource backup, ClusterDataDirLayout layout, Path work, StepPrinter printer)
      throws IOException, InterruptedException {
    var restorer =
        new HostRestorer(
            new RestoreHostCommands(this, printer, yes), printer, backup, layout, work);
    var flags = new HostRestorer.Flags(dataDir.name(), address, server, !noJoin, yes);
    if (node != null) {
      restorer.restoreNode(node, flags);
    } else {
      reportSuspension(restorer.restoreControlPlane(flags), backup);
    }
    if (reportProblems(restorer.failures())) {
      throw new IOException(
          "all the rest is restored. The pods of a missing volume wait for it: try another backup with '%s backup restore -n NAMESPACE --pvc NAME --id ID'"
              .formatted(ProgramName.NAME));
    }
    return 0;
  }

  private void reportSuspension(ClusterSpec cluster, BackupSource backup) {
    BackupCommand.record(
        this,
        cluster,
        status -> {
          BackupSuspension.publish(new LocalHost(), cluster.layout(), status.api());
          if (backup instanceof BackupSource.Whole whole) {
            status.recordRestored(whole.manifest());
          }
          if (status.state().isSuspended()) {
            out()
                .printf(
                    "Backups are suspended, and none expires, until you run '%s'.%n",
                    cluster.slot().command("backup configure --resume"));
          }
        });
  }

  private void checkOptions() {
    namespace.check();
    if (node == null && (server != null || noJoin)) {
      throw usageError("--server and --no-join need --node");
    }
    if (namespace.isGiven() && (node != null || address != null)) {
      throw usageError(
          "--namespace restores into a running cluster: use --to-node for its volumes");
    }
    if (!namespace.isGiven() && source == null) {
      throw usageError("name the SOURCE to restore, or a --namespace of the running cluster");
    }
    if (id != null && source != null && BackupAccessFlags.isFile(source)) {
      throw usageError("a file is one backup: omit --id");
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
    HostCommands commands = new RestoreHostCommands(this, printer, yes);
    BackupSource snapshot = new BackupSource.FromFile(file, "");
    ClusterSpec restored;
    try (WorkDirectory work = lock(cluster.layout())) {
      restored = DatastoreRollback.run(commands, cluster, snapshot, work.path());
    }
    printer.step("restored the datastore");
    commands.check(restored, true);
    commands.start(restored);
    reportSuspension(restored, snapshot);
    return 0;
  }
}
