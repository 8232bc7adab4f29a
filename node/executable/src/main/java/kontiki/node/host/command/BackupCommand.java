package kontiki.node.host.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import kontiki.base.cli.GroupCommand;
import kontiki.base.cli.TextColumns;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.backup.BackupIds;
import kontiki.node.host.backup.BackupRepository;
import kontiki.node.host.backup.BackupSettings;
import kontiki.node.host.backup.BackupStatus;
import kontiki.node.host.backup.ClusterBackup;
import kontiki.node.host.backup.Destination;
import kontiki.node.host.backup.LocalSnapshots;
import kontiki.node.host.backup.Manifest;
import kontiki.node.host.backup.NodeTaskChannel;
import kontiki.node.host.backup.WorkDirectory;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.KubeconfigGenerator;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.images.ProgressBar;
import kontiki.node.host.restore.BackupSource;
import kontiki.node.host.restore.HostRestorer;
import kontiki.node.host.restore.StoredObjects;
import kontiki.node.host.supervise.ClusterLocator;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup}: saves and restores a cluster. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Back up and restore a cluster. A whole backup goes to a destination, and has the volumes.",
      "A backup file and a local snapshot have only the API objects, the CAs and the settings."
    },
    subcommands = {
      BackupConfigureCommand.class,
      BackupCreateCommand.class,
      BackupCommand.Ls.class,
      BackupCommand.Verify.class,
      BackupRestoreCommand.class,
      BackupCommand.Task.class
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup configure /mnt/backups   one every night",
      "  sudo " + ProgramName.IN_HELP + " backup create                   one now",
      "  sudo " + ProgramName.IN_HELP + " backup restore /mnt/backups     on an empty host"
    })
public final class BackupCommand extends GroupCommand {
  static final String ID_HELP = "The backup to use, as 'backup ls' shows it (default: the newest).";

  static ApiClient connect(ClusterSpec cluster) {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    return ApiClient.connect(
        new KubeconfigGenerator(pki, cluster.network()).reloadingAdmin(), "kontiki");
  }

  /** A write to the status of backups. */
  public interface StatusUpdate {
    void apply(BackupStatus status) throws IOException;
  }

  /** A backup or restore is valid without this, so an error is only a warning. */
  public static void record(HostCommand command, ClusterSpec cluster, StatusUpdate update) {
    try (ApiClient api = connect(cluster)) {
      update.apply(new BackupStatus(api));
    } catch (IOException | ApiException | PkiException | IllegalArgumentException failed) {
      command.warn("the result is not recorded for the backup alerts: " + failed.getMessage());
    }
  }

  static Destination destination(BackupSettings settings) throws IOException {
    if (settings.destination() == null) {
      throw new IOException(
          "the cluster has no destination for whole backups: add one with '%s backup configure DESTINATION'"
              .formatted(ProgramName.NAME));
    }
    return settings.destination();
  }

  @Command(
      name = "ls",
      aliases = "list",
      mixinStandardHelpOptions = true,
      description = "List the whole backups, and this host's local snapshots. Requires root.",
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " backup ls"})
  static final class Ls extends HostCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "DESTINATION",
        description = "List only this one: " + BackupAccessFlags.DESTINATION_HELP + ".")
    private @Nullable String destination;

    @Mixin private BackupAccessFlags access = new BackupAccessFlags();
    @Mixin private ClusterFlags dataDir = new ClusterFlags();

    @Override
    public Integer call() throws IOException {
      if (destination == null) {
        ClusterSpec cluster = dataDir.controlPlane();
        printSnapshots(cluster);
        if (!ClusterStarter.isRunning(cluster)) {
          out().println("The cluster is stopped: name the destination to list its backups.");
          return 0;
        }
        try (ApiClient api = connect(cluster)) {
          if (BackupSettings.read(api).destination() == null) {
            out().printf("No whole backups: see '%s backup configure --help'.%n", ProgramName.NAME);
            return 0;
          }
        }
      }
      try (WorkDirectory work = WorkDirectory.temporary()) {
        printBackups(access.repository(destination, dataDir, work.path(), err()::println));
      }
      return 0;
    }

    private void printSnapshots(ClusterSpec cluster) throws IOException {
      print(
          "Local snapshots",
          List.of("FILE", "AGE", "SIZE"),
          new LocalSnapshots(cluster)
              .list().stream()
                  .map(one ->
                      List.of(
                          one.file().toString(),
                          age(one.id()),
                          ProgressBar.formatSize(one.bytes())))
                  .toList());
      out().println();
    }

    private void printBackups(BackupRepository repository) throws IOException {
      print(
          "Backups in " + repository.destination(),
          List.of("ID", "AGE", "SIZE", "VOLUMES", "STATE"),
          repository.list().stream()
              .map(one ->
                  List.of(
                      one.id(),
                      age(one.id()),
                      ProgressBar.formatSize(one.bytes()),
                      Long.toString(one.volumes()),
                      one.failures() == 0 ? "complete" : "incomplete"))
              .toList());
    }

    private static String age(String id) {
      return HumanDuration.of(Duration.between(BackupIds.time(id), Instant.now()));
    }

    private void print(String title, List<String> header, List<List<String>> rows) {
      out().println(title + (rows.isEmpty() ? ": none yet." : ":"));
      if (!rows.isEmpty()) {
        TextColumns.align(Stream.concat(Stream.of(header), rows.stream()).toList())
            .forEach(out()::println);
      }
    }
  }

  @Command(
      name = "verify",
      mixinStandardHelpOptions = true,
      description = {
        "Read all data back, open the datastore, and decrypt every object. Changes nothing.",
        "Needs room for two copies of the datastore in /tmp."
      },
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " backup verify"})
  static final class Verify extends HostCommand {
    @Parameters(arity = "0..1", paramLabel = "SOURCE", description = BackupAccessFlags.SOURCE_HELP)
    private @Nullable String source;

    @Option(names = "--id", paramLabel = "ID", description = ID_HELP)
    private @Nullable String id;

    @Mixin private BackupAccessFlags access = new BackupAccessFlags();
    @Mixin private ClusterFlags dataDir = new ClusterFlags();

    @Override
    public Integer call() throws IOException {
      if (id != null && source != null && BackupAccessFlags.isFile(source)) {
        throw usageError("a file is one backup: omit --id");
      }
      StepPrinter printer = new StepPrinter(out());
      try (WorkDirectory work = WorkDirectory.temporary()) {
        BackupSource backup =
            access.open(source, id, dataDir, work.path().resolve("cache"), printer::step);
        if (backup instanceof BackupSource.Whole whole) {
          Manifest manifest = whole.manifest();
          whole.repository().verify(manifest);
          manifest.volumes().forEach(copy -> out().println("Has " + copy.describe(manifest)));
          manifest.omitted().forEach(omitted -> out().println("Left out: " + omitted));
          manifest.failures().forEach(failure -> warn("it is incomplete: " + failure));
        }
        Path directory = Files.createDirectory(work.path().resolve("cluster"));
        ClusterBackup.Content content = backup.extract(directory);
        List<String> restore =
            List.of(content.store().toString(), "--data-dir=" + work.path().resolve("member"));
        if (HostRestorer.restoreStore(restore, err()) != 0) {
          throw new IOException("the datastore of backup " + backup.id() + " does not open");
        }
        AtomicLong objects = new AtomicLong();
        StoredObjects.read(content, (_, _) -> true, _ -> objects.incrementAndGet());
        out().printf("Backup %s is intact. It has %d objects.%n", backup.id(), objects.get());
      }
      return 0;
    }
  }

  @Command(
      name = "task",
      hidden = true,
      description = "Run this node's part of a backup or a restore (started by the kubelet).")
  static final class Task extends HostCommand {
    @Override
    public Integer call() throws IOException {
      ClusterSpec node =
          ClusterLocator.running()
              .filter(one -> one.network().isHostNode())
              .orElseThrow(() -> new IOException("this host was not set up by 'init' or 'join'"));
      Thread.ofVirtual().start(Task::exitWhenInputEnds);
      try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(node), "kontiki")) {
        new NodeTaskChannel(node, api).serve(out());
      }
      return 0;
    }

    /** The input ends when the control plane or the kubelet is gone. The supervisor cleans up. */
    private static void exitWhenInputEnds() {
      try {
        System.in.transferTo(OutputStream.nullOutputStream());
      } catch (IOException closed) {
        throw new UncheckedIOException(closed);
      } finally {
        Runtime.getRuntime().halt(Main.FAILED);
      }
    }
  }
}
