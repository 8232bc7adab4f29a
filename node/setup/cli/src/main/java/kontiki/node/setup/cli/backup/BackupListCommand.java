package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.cli.TextColumns;
import kontiki.base.text.Units;
import kontiki.kvstore.api.upgrade.UpgradeSnapshotFiles;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.maintenance.backup.BackupIds;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.DirectVolumes;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.LocalSnapshots;
import kontiki.node.setup.maintenance.backup.ReplacedState;
import kontiki.node.setup.maintenance.backup.VolumeReport;
import kontiki.node.setup.maintenance.backup.WorkDirectory;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup ls}: lists the backups, and the last good copy of each PVC. */
@Command(
    name = "ls",
    aliases = "list",
    description =
        "List this host's local snapshots, the age of each PVC's last good copy, and the whole"
            + " backups. Requires root.",
    footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " backup ls"})
final class BackupListCommand extends HostCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "DESTINATION",
      description = "List only this one: " + BackupAccessFlags.DESTINATION_HELP + ".")
  private @Nullable String destination;

  @Mixin private BackupAccessFlags access = new BackupAccessFlags();
  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Override
  public Integer call() throws IOException {
    List<String> claims = List.of();
    List<String> uncopied = new ArrayList<>();
    if (destination == null) {
      ClusterSpec cluster = dataDir.controlPlane();
      printSnapshots(cluster);
      printReplaced(cluster);
      if (!ClusterStarter.isRunning(cluster)) {
        out().println("The cluster is stopped: name the destination to list its backups.");
        return 0;
      }
      try (ApiClient client = KubeconfigGenerator.connectAsAdmin(cluster)) {
        ClusterApi api = new HttpClusterApi(client);
        claims = VolumeReport.boundClaims(api);
        uncopied.addAll(claims);
        DirectVolumes.find(api).forEach((name, what) -> uncopied.add(name + ", which " + what));
        if (BackupCommand.settings(cluster, api).destination() == null) {
          printUncopied(uncopied);
          out().printf("No full backups: see '%s backup configure --help'.%n", ProgramName.NAME);
          return 0;
        }
      }
    }
    try (WorkDirectory work = WorkDirectory.temporary()) {
      BackupRepository repository =
          access.repository(destination, dataDir, work.path(), err()::println);
      List<Entry> entries = repository.list();
      if (entries.isEmpty()) {
        printUncopied(uncopied);
      } else {
        printVolumes(repository, entries.getLast(), claims);
      }
      printBackups(repository.destination(), entries);
    }
    return 0;
  }

  private void printSnapshots(ClusterSpec cluster) throws IOException {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("FILE", "AGE", "SIZE")));
    for (LocalSnapshots.Snapshot snapshot : new LocalSnapshots(cluster).list()) {
      rows.add(
          List.of(
              snapshot.file().toString(), age(snapshot.id()), Units.formatSize(snapshot.bytes())));
    }
    print(out(), "Local snapshots", rows);
    out().println();
    printUpgradeSnapshots(cluster);
  }

  private void printUpgradeSnapshots(ClusterSpec cluster) throws IOException {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("FILE", "AGE", "SIZE", "EXPIRES")));
    for (UpgradeSnapshotFiles.Entry snapshot :
        new LocalSnapshots(cluster).beforeUpgrades().list()) {
      rows.add(
          List.of(
              snapshot.file().toString(),
              HumanDuration.of(Duration.between(snapshot.time(), Instant.now())),
              Units.formatSize(Files.size(snapshot.file())),
              LocalDate.ofInstant(snapshot.expiry(), ZoneOffset.UTC).toString()));
    }
    if (rows.size() > 1) {
      print(out(), "Snapshots from before upgrades", rows);
      out().println();
    }
  }

  private void printUncopied(List<String> volumes) {
    if (!volumes.isEmpty()) {
      out().println("Volumes without a copy:");
      volumes.forEach(out()::println);
      out().println();
    }
  }

  private void printReplaced(ClusterSpec cluster) throws IOException {
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("DIRECTORY", "AGE", "SIZE", "EXPIRES IN")));
    for (ReplacedState state : ReplacedState.list(cluster.layout())) {
      Duration left = Duration.between(Instant.now(), state.expires());
      rows.add(
          List.of(
              state.directory().toString(),
              age(state.id()),
              Units.formatSize(state.bytes()),
              HumanDuration.of(left.isNegative() ? Duration.ZERO : left)));
    }
    if (rows.size() > 1) {
      print(out(), "Replaced by a restore ('backup restore DIRECTORY' undoes it)", rows);
      out().println();
    }
  }

  /** The list of backups is most needed when the newest is unreadable. */
  private void printVolumes(BackupRepository repository, Entry newest, List<String> claims) {
    try {
      print(
          out(), "Volumes", VolumeReport.table(repository.manifest(newest), claims, Instant.now()));
      out().println();
    } catch (IOException unreadable) {
      warn("backup " + newest.id() + " is unreadable: " + unreadable.getMessage());
    }
  }

  private void printBackups(Destination location, List<Entry> entries) {
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("ID", "AGE", "SIZE", "VOLUMES", "STATE")));
    for (Entry entry : entries) {
      rows.add(
          List.of(
              entry.id(),
              age(entry.id()),
              Units.formatSize(entry.bytes()),
              Long.toString(entry.volumes()),
              (entry.isComplete() ? "complete" : "incomplete")
                  + (entry.scope().isAll() ? "" : " for " + entry.scope() + " only")));
    }
    print(out(), "Backups in " + location, rows);
  }

  private static String age(String id) {
    return HumanDuration.of(Duration.between(BackupIds.time(id), Instant.now()));
  }

  /** The first row is the header. */
  private static void print(PrintWriter out, String title, List<List<String>> rows) {
    out.println(title + (rows.size() == 1 ? ": none yet." : ":"));
    if (rows.size() > 1) {
      TextColumns.align(rows).forEach(out::println);
    }
  }

  /** {@code kontiki backup show}: lists what one backup holds. */
  @Command(
      name = "show",
      description =
          "List the namespaces and volumes in a backup, without reading the volumes' data.",
      footer = {
        "",
        "Example:",
        "  sudo " + ProgramName.IN_HELP + " backup show --id 20260131-030000"
      })
  static final class Show extends HostCommand {
    @Parameters(arity = "0..1", paramLabel = "SOURCE", description = BackupAccessFlags.SOURCE_HELP)
    private @Nullable String source;

    @Option(names = "--id", paramLabel = "ID", description = BackupCommand.ID_HELP)
    private @Nullable String id;

    @Mixin private BackupAccessFlags access = new BackupAccessFlags();
    @Mixin private ClusterFlags dataDir = new ClusterFlags();

    @Override
    public Integer call() throws IOException {
      if (id != null && source != null && BackupAccessFlags.isFile(source)) {
        throw usageError("a file is one backup: omit --id");
      }
      try (WorkDirectory work = WorkDirectory.temporary()) {
        BackupSource backup =
            access.open(
                source, id, BackupScope.ALL, dataDir, work.path().resolve("cache"), err()::println);
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NAMESPACE", "OBJECTS")));
        StoredObjects.count(backup.extract(Files.createDirectory(work.path().resolve("cluster"))))
            .forEach((namespace, count) ->
                rows.add(
                    List.of(namespace.isEmpty() ? "(cluster-wide)" : namespace, count.toString())));
        print(out(), "Objects in backup " + backup.id(), rows);
        if (backup instanceof BackupSource.Whole whole) {
          out().println();
          print(out(), "Volumes", VolumeReport.table(whole.manifest(), List.of(), Instant.now()));
          whole.manifest().failures().forEach(failure -> warn("it is incomplete: " + failure));
        }
      }
      return 0;
    }
  }
}
