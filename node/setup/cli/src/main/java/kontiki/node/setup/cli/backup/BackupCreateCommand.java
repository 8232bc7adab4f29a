package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.text.Units;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupCreator;
import kontiki.node.setup.maintenance.backup.BackupRunningException;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupStatus;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.LastBackupFile;
import kontiki.node.setup.maintenance.backup.LocalSnapshots;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup create}: takes a full backup, a backup file or a local snapshot. */
@Command(
    name = "create",
    description = {
      "Back up the running cluster now. Requires root, on a control plane.",
      "Exits with code 1 if anything that belongs in the backup could not be saved."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup create",
      "  sudo " + ProgramName.IN_HELP + " backup create -n shop --pvc data-db-0",
      "  sudo "
          + ProgramName.IN_HELP
          + " backup create /backup/monday --passphrase-file /root/backup.phrase"
    })
final class BackupCreateCommand extends HostCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "Write a backup file, without volumes. It must not exist (default: take a full backup"
              + " to the cluster's destination).")
  private @Nullable Path file;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "Read the file's passphrase from the first line of this file (default: prompt for it).")
  private @Nullable Path phrase;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Copy only the volumes of this namespace, and pause no other pod.")
  private @Nullable String namespace;

  @Option(names = "--pvc", paramLabel = "NAME", description = "With --namespace: only this PVC.")
  private @Nullable String claim;

  @Option(names = "--snapshot", description = "Take a local snapshot instead.")
  private boolean snapshot;

  @Option(
      names = "--scheduled",
      hidden = true,
      description = "Do nothing if another backup is running.")
  private boolean scheduled;

  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (file == null ? phrase != null : snapshot) {
      throw usageError(
          file == null
              ? "--passphrase-file needs FILE: a full backup has the destination's passphrase"
              : "--snapshot takes no FILE");
    }
    BackupScope scope = scope();
    ClusterSpec cluster = dataDir.controlPlane();
    if (snapshot) {
      takeSnapshot(cluster);
      return 0;
    }
    if (file != null) {
      Path target = file;
      recording(
          cluster,
          (status, time, error) ->
              status.recordFileResult(BackupCommand.settings(cluster, status.api()), time, error),
          () -> writeFile(cluster, target));
      return 0;
    }
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      BackupContext context = BackupCommand.context(cluster, api, new StepPrinter(out())::step);
      if (scope.isAll()) {
        recording(cluster, BackupStatus::recordResult, () -> takeBackup(cluster, context, scope));
      } else {
        // Its success must not hide that the full backups fail, or are overdue.
        takeBackup(cluster, context, scope);
      }
      return 0;
    } catch (BackupRunningException running) {
      reportProblems(List.of(String.valueOf(running.getMessage())));
      return scheduled ? 0 : FAILED;
    }
  }

  private BackupScope scope() {
    if (namespace == null) {
      if (claim != null) {
        throw usageError("--pvc needs --namespace");
      }
      return BackupScope.ALL;
    } else if (file != null || snapshot) {
      throw usageError("--namespace takes neither FILE nor --snapshot, which have no volumes");
    } else if (!namespace.matches("[a-z0-9-]+")
        || (claim != null && !claim.matches("[a-z0-9.-]+"))) {
      throw usageError("--namespace and --pvc each need one name");
    }
    return new BackupScope(namespace, Objects.requireNonNullElse(claim, ""));
  }

  private interface Backup {
    void take() throws IOException, InterruptedException;
  }

  private interface Recorder {
    void record(BackupStatus status, Instant time, Optional<String> error) throws IOException;
  }

  private void recording(ClusterSpec cluster, Recorder recorder, Backup backup)
      throws IOException, InterruptedException {
    try {
      backup.take();
    } catch (BackupRunningException | BackupSettings.NoDestinationException notStarted) {
      throw notStarted;
    } catch (IOException | ApiException failed) {
      record(
          cluster,
          status ->
              recorder.record(status, Instant.now(), Optional.of(ErrorFormatter.text(failed))));
      throw failed;
    }
    record(
        cluster,
        status -> {
          recorder.record(status, Instant.now(), Optional.empty());
          new LastBackupFile(cluster.layout()).update(status.api());
        });
  }

  private void record(ClusterSpec cluster, BackupCommand.StatusUpdate update) {
    BackupCommand.record(this, cluster, update);
  }

  private void takeSnapshot(ClusterSpec cluster) throws IOException, InterruptedException {
    String host = cluster.network().isHostNode() ? cluster.network().node() : "localhost";
    try {
      Path saved = new LocalSnapshots(cluster).take(BackupCommand.settings(cluster));
      out().println("The datastore is saved in " + saved + ".");
    } catch (IOException failed) {
      record(
          cluster, status -> status.recordSnapshot(host, Optional.of(ErrorFormatter.text(failed))));
      throw failed;
    }
    record(cluster, status -> status.recordSnapshot(host, Optional.empty()));
  }

  private void takeBackup(ClusterSpec cluster, BackupContext context, BackupScope scope)
      throws IOException, InterruptedException {
    BackupSettings settings = context.settings().read();
    Destination destination = settings.requireDestination();
    BackupCreator creator =
        new BackupCreator(
            context,
            settings,
            scope,
            directory -> ClusterBackup.export(cluster, cluster.etcdEndpoints(), directory));
    BackupCreator.Outcome outcome =
        BackupCommand.runExclusively(
            context, cluster, (lease, work) -> creator.run(lease, work, scheduled));
    Manifest manifest = outcome.manifest();
    manifest.volumes().stream()
        .filter(copy -> !copy.backup().equals(manifest.id()) && scope.includesClaim(copy.claim()))
        .forEach(copy ->
            context
                .progress()
                .accept("kept the copy of " + copy.claim() + " from backup " + copy.backup()));
    out()
        .printf(
            "Backup %s is in %s: %s, of which %s is new. Volumes: %d.%n",
            manifest.id(),
            destination,
            Units.formatSize(outcome.bytes()),
            // restic counts its own metadata as new data, but not in the total.
            Units.formatSize(Math.min(outcome.bytes(), outcome.addedBytes())),
            manifest.volumes().size());
    manifest.omitted().forEach(omitted -> out().println("Left out: " + omitted));
    if (!settings.images()) {
      out().println("Left out: loaded images; 'backup configure --images' includes them");
    }
    if (reportProblems(outcome.errors())) {
      throw new IOException(
          "backup %s is %s: %s"
              .formatted(
                  manifest.id(),
                  manifest.failures().isEmpty()
                      ? "stored, but the cleanup has failed"
                      : "incomplete",
                  outcome.errors().getFirst()));
    }
  }

  private void writeFile(ClusterSpec cluster, Path name) throws IOException, InterruptedException {
    Path target = name.toAbsolutePath().normalize();
    if (Files.exists(target)) {
      throw new IOException(target + " already exists: choose another name");
    }
    if (!Files.isDirectory(Objects.requireNonNullElse(target.getParent(), target))) {
      throw new IOException("directory " + target.getParent() + " does not exist: create it first");
    }
    char[] passphrase = BackupAccessFlags.passphrase(phrase, true).toCharArray();
    ClusterBackup.write(cluster, cluster.etcdEndpoints(), target, passphrase);
    out()
        .println(
            "The cluster is saved in %s. It cannot be restored without the passphrase."
                .formatted(target));
    out()
        .printf(
            "Left out: the data in volumes, node settings and images. See '%s backup configure"
                + " --help'.%n",
            ProgramName.NAME);
  }
}
