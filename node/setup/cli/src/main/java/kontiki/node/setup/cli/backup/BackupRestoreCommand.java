package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ReplacedState;
import kontiki.node.setup.maintenance.backup.WorkDirectory;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.HostCommands;
import kontiki.node.setup.maintenance.backup.restore.HostRestorer;
import kontiki.node.setup.maintenance.backup.restore.NodeRestorer;
import kontiki.node.setup.maintenance.backup.restore.RestoreMarker;
import kontiki.node.setup.maintenance.backup.restore.RestoreTarget;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SavedApiServerAddresses;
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
      "Restore a cluster and start it, on an empty host or in place. In place, it replaces the API"
          + " objects, and asks first. Intact volumes keep their data, and only missing ones come"
          + " from the backup. The replaced datastore is kept for 7 days: see 'backup ls'.",
      "SOURCE can also be a replaced datastore, which undoes a restore, or the data directory of"
          + " this stopped control plane, which recovers from a lost quorum.",
      "Requires root. If it is interrupted, run it again. If something cannot be restored, it"
          + " restores the rest and exits with code 1."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups --node worker-1",
      "  sudo " + ProgramName.IN_HELP + " backup restore --node cp2   rejoin a restored cluster",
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
      description =
          "Restore this node, in place or on an empty host, and join it to the running cluster. A"
              + " control plane needs SOURCE only for missing volumes.")
  private @Nullable String node;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      description =
          "With --node: the API server (default: those that the host knows, or the one in the"
              + " backup).")
  private @Nullable String server;

  @Option(names = "--no-join", description = "With --node: only restore the files.")
  private boolean noJoin;

  @Option(
      names = "--partial",
      description = "For a cluster or a node: leave out the volumes that do not fit on the disk.")
  private boolean partial;

  @Mixin private NamespaceRestoreFlags namespace = new NamespaceRestoreFlags();

  @Option(
      names = "--apiserver-advertise-address",
      paramLabel = "ADDRESS",
      description =
          "The address at which other nodes reach this host (default: the one that it has, or the"
              + " one in the backup).")
  private @Nullable String address;

  @Option(
      names = {"-y", "--yes"},
      description =
          "Do not ask before data is replaced or packages are installed. Without a terminal,"
              + " replacing data requires this.")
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
      try {
        if (RestoreTarget.hasSurvivingData(layout)) {
          marker.create();
        }
        Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(dataDir.name(), directory);
        if (existing.isEmpty()
            && Files.exists(layout.pki())
            && Files.notExists(layout.restoreMarker())) {
          throw new IOException(
              layout.pki() + " already exists: move it away, because the backup has its own CAs");
        }
        if (source != null
            && BackupAccessFlags.isFile(source)
            && Files.notExists(Path.of(source))) {
          throw new NoSuchFileException(source);
        }
        marker.create();
        try (WorkDirectory work = lock(layout)) {
          return restoreHost(
              new RestoreTarget(commands(printer), layout, existing, work.path(), partial),
              work,
              printer);
        }
      } finally {
        marker.release();
      }
    }
  }

  private HostCommands commands(StepPrinter printer) {
    return new RestoreHostCommands(this, printer, yes);
  }

  private static WorkDirectory lock(ClusterDataDirLayout layout) throws IOException {
    return WorkDirectory.tryLock(layout, "restore")
        .orElseThrow(() -> new IOException("another restore is running on this host: wait for it"));
  }

  private int restoreHost(RestoreTarget target, WorkDirectory work, StepPrinter printer)
      throws IOException, InterruptedException {
    Optional<BackupSource> backup =
        source == null
            ? Optional.empty()
            : Optional.of(openOrResume(target, source, work, printer));
    List<String> failures;
    if (node != null) {
      var restorer =
          new NodeRestorer(target, new NodeRestorer.Flags(node, address, server, !noJoin, yes));
      restorer.restore(backup);
      failures = restorer.failures();
    } else {
      var restorer = new HostRestorer(target, backup.orElseThrow());
      reportSuspension(restorer.restore(dataDir.name(), address), backup.orElseThrow());
      failures = restorer.failures();
    }
    if (reportProblems(failures)) {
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
            status.recordRestored(BackupCommand.settings(cluster, status.api()), whole.manifest());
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
    if (Stream.of(source, id, node, address).anyMatch(value -> value != null && value.isBlank())) {
      throw usageError("an argument is empty: give it a value, or omit it");
    }
    if (server != null && !server.matches(SavedApiServerAddresses.HOST_PATTERN + ":[0-9]{1,5}")) {
      throw usageError("--server takes HOST:PORT, such as 10.0.0.5:6443");
    }
    if (partial && namespace.isGiven()) {
      throw usageError("--partial is for a cluster or a node: omit it with --namespace");
    }
    if (noJoin && (server != null || address != null)) {
      throw usageError("--no-join restores only files: omit the addresses");
    }
    if (node != null && source == null && (id != null || noJoin || access.isAnyGiven())) {
      throw usageError("name the SOURCE that these flags are for");
    }
    if (id != null && source != null && isDatastore(source)) {
      throw usageError("a datastore is one backup: omit --id");
    }
    if (!namespace.isGiven() && source == null && node == null) {
      throw usageError("name the SOURCE to restore, or a --namespace of the running cluster");
    }
    if (id != null && source != null && BackupAccessFlags.isFile(source)) {
      throw usageError("a file is one backup: omit --id");
    }
  }

  private static boolean isDatastore(String source) {
    return BackupSource.Datastore.isIn(Path.of(source));
  }

  private BackupSource open(@Nullable String wanted, WorkDirectory work, StepPrinter printer)
      throws IOException {
    return source != null && isDatastore(source)
        ? new BackupSource.Datastore(
            new ClusterDataDirLayout(Path.of(source).toAbsolutePath().normalize()),
            commands(printer))
        : access.open(
            source,
            wanted,
            namespace.scope(),
            dataDir,
            work.path().resolve("cache"),
            printer::step);
  }

  /** After an interruption, this is the backup that the restore began with, not the newest. */
  private BackupSource openOrResume(
      RestoreTarget target, String given, WorkDirectory work, StepPrinter printer)
      throws IOException {
    ClusterDataDirLayout layout = target.layout();
    Optional<RestoreMarker.Unfinished> unfinished = new RestoreMarker(layout).unfinished();
    unfinished.ifPresent(_ -> printer.step("resuming the interrupted restore"));
    if (isDatastore(given) && Files.isSameFile(Path.of(given), layout.root())) {
      Optional<ClusterSpec> running = target.existing().filter(ClusterStarter::isRunning);
      if (running.isPresent()) {
        throw ClusterStarter.mustStop(
            running.get(), "and writing to the datastore that you want to restore");
      }
      // The interrupted restore may have moved the datastore already.
      Optional<ReplacedState> moved =
          unfinished
              .map(restore -> new ReplacedState(layout, restore.replaced()))
              .filter(ReplacedState::isComplete);
      if (moved.isPresent()) {
        return new BackupSource.Datastore(moved.get().layout(), target.command());
      }
    }
    String begun = unfinished.map(RestoreMarker.Unfinished::backup).orElse("");
    return open(id == null && !begun.isEmpty() ? begun : id, work, printer);
  }
}
