package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import kontiki.base.cli.GroupCommand;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupLease;
import kontiki.node.setup.maintenance.backup.BackupRunningException;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSettingsSecret;
import kontiki.node.setup.maintenance.backup.BackupStatus;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.NodeTaskChannel;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.WorkDirectory;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.SecretCipher;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki backup}: saves and restores a cluster. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Back up and restore a cluster. A full backup goes to a destination, and has the volumes.",
      "A backup file and a local snapshot have only the API objects, the CAs and the settings."
    },
    subcommands = {
      BackupConfigureCommand.class,
      BackupCreateCommand.class,
      BackupListCommand.class,
      BackupListCommand.Show.class,
      BackupCommand.Verify.class,
      BackupRestoreCommand.class,
      BackupStartCommand.class,
      BackupRemoveCommand.class,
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

  /** A write to the status of backups. */
  interface StatusUpdate {
    void apply(BackupStatus status) throws IOException;
  }

  /** A backup or restore is valid without this, so an error is only a warning. */
  static void record(HostCommand command, ClusterSpec cluster, StatusUpdate update) {
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      update.apply(new BackupStatus(new HttpClusterApi(api)));
    } catch (IOException | ApiException | PkiException | IllegalArgumentException failed) {
      command.warn("the result is not recorded for the backup alerts: " + failed.getMessage());
    }
  }

  static BackupSettings settings(ClusterSpec cluster, ClusterApi api) throws IOException {
    return new BackupSettingsSecret(new LocalHost(), cluster.layout(), api).read();
  }

  static BackupSettings settings(ClusterSpec cluster) throws IOException {
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      return settings(cluster, new HttpClusterApi(api));
    }
  }

  static BackupContext context(ClusterSpec cluster, ApiClient api, Consumer<String> progress) {
    return new BackupContext(
        new LocalHost(),
        new HttpClusterApi(api),
        new NodeTaskChannel(cluster, api),
        cluster.layout(),
        progress);
  }

  /** Work that writes to the cluster's destination. */
  interface ExclusiveWork<T> {
    /**
     * @param work an empty directory
     */
    T run(BackupLease lease, Path work) throws IOException, InterruptedException;
  }

  /** Throws {@link BackupRunningException} if a backup runs on any control plane. */
  static <T> T runExclusively(BackupContext context, ClusterSpec cluster, ExclusiveWork<T> work)
      throws IOException, InterruptedException {
    String host =
        cluster.localNodes().isEmpty()
            ? cluster.network().node()
            : cluster.localNodes().getFirst().name();
    try (WorkDirectory directory =
            WorkDirectory.tryLock(cluster.layout(), "cluster")
                .orElseThrow(() -> new BackupRunningException(host));
        BackupLease lease = BackupLease.acquire(context.api(), host, context.progress())) {
      return work.run(lease, directory.path());
    }
  }

  @Command(
      name = "verify",
      description = {
        "Read all data back, open the datastore, and decrypt every object. Changes no backup.",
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
            access.open(
                source, id, BackupScope.ALL, dataDir, work.path().resolve("cache"), printer::step);
        if (backup instanceof BackupSource.Whole whole) {
          Manifest manifest = whole.manifest();
          List<String> errors = whole.repository().verify(manifest);
          if (source == null && (id == null || !errors.isEmpty())) {
            record(
                this,
                dataDir.controlPlane(),
                status -> status.recordCheck(Instant.now(), Restic.ALL_DATA, errors));
          }
          if (reportProblems(errors)) {
            return FAILED;
          }
          manifest.volumes().forEach(copy -> out().println("Has " + copy.describe(manifest)));
          manifest.omitted().forEach(omitted -> out().println("Left out: " + omitted));
          manifest.failures().forEach(failure -> warn("it is incomplete: " + failure));
        }
        Path directory = Files.createDirectory(work.path().resolve("cluster"));
        ClusterBackup.Content content = backup.extract(directory);
        List<String> restore =
            List.of(content.store().toString(), "--data-dir=" + work.path().resolve("member"));
        if (new RestoreHostCommands(this, printer, false).restoreStore(restore) != 0) {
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
  static final class Task implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
      ClusterSpec node =
          ClusterLocator.running()
              .filter(one -> one.network().isHostNode())
              .orElseThrow(() -> new IOException("this host was not set up by 'init' or 'join'"));
      SecretCipher cipher = NodeTaskChannel.readKey(System.in);
      Thread.ofVirtual().start(Task::exitWhenInputEnds);
      try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(node), "kontiki")) {
        new NodeTaskChannel(node, api).serve(cipher, spec.commandLine().getOut());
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
        Runtime.getRuntime().halt(HostCommand.FAILED);
      }
    }
  }
}
