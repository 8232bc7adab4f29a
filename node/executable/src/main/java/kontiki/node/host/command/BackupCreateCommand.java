package kontiki.node.host.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import kontiki.node.host.ErrorFormatter;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.backup.BackupCreator;
import kontiki.node.host.backup.BackupRunningException;
import kontiki.node.host.backup.BackupSettings;
import kontiki.node.host.backup.ClusterBackup;
import kontiki.node.host.backup.Destination;
import kontiki.node.host.backup.LocalSnapshots;
import kontiki.node.host.backup.Manifest;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.images.ProgressBar;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup create}: takes a whole backup, a backup file or a local snapshot. */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = {
      "Back up the running cluster now. Requires root, on a control plane.",
      "Exits with code 1 if anything that belongs in the backup could not be saved."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup create",
      "  sudo "
          + ProgramName.IN_HELP
          + " backup create /backup/monday --passphrase-file /root/backup.phrase"
    })
final class BackupCreateCommand extends HostCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "Write a backup file, without volumes. It must not exist (default: take a whole backup"
              + " to the cluster's destination).")
  private @Nullable Path file;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "Read the file's passphrase from the first line of this file (default: prompt for it).")
  private @Nullable Path phrase;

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
              ? "--passphrase-file needs FILE: a whole backup has the destination's passphrase"
              : "--snapshot takes no FILE");
    }
    ClusterSpec cluster = dataDir.controlPlane();
    if (snapshot) {
      takeSnapshot(cluster);
      return 0;
    }
    BackupSettings settings = file == null ? settings(cluster) : BackupSettings.DEFAULT;
    // Asking for a backup without a destination is not a failed backup.
    Destination destination = file == null ? BackupCommand.destination(settings) : null;
    try {
      if (destination != null) {
        takeWholeBackup(cluster, settings, destination);
      } else {
        writeFile(cluster, Objects.requireNonNull(file));
      }
    } catch (BackupRunningException running) {
      reportProblems(List.of(String.valueOf(running.getMessage())));
      return scheduled ? 0 : Main.FAILED;
    } catch (IOException | ApiException failed) {
      record(cluster, status -> status.recordFailure(Instant.now(), ErrorFormatter.text(failed)));
      throw failed;
    }
    record(cluster, status -> status.recordSuccess(Instant.now()));
    return 0;
  }

  private static BackupSettings settings(ClusterSpec cluster) throws IOException {
    try (ApiClient api = BackupCommand.connect(cluster)) {
      return BackupSettings.read(api);
    }
  }

  private void record(ClusterSpec cluster, BackupCommand.StatusUpdate update) {
    BackupCommand.record(this, cluster, update);
  }

  private void takeSnapshot(ClusterSpec cluster) throws IOException, InterruptedException {
    String host = cluster.network().isHostNode() ? cluster.network().node() : "localhost";
    try {
      Path saved = new LocalSnapshots(cluster).take(settings(cluster));
      out().println("The datastore is saved in " + saved + ".");
    } catch (IOException failed) {
      record(cluster, status -> status.recordSnapshot(host, ErrorFormatter.text(failed)));
      throw failed;
    }
    record(cluster, status -> status.recordSnapshot(host, ""));
  }

  private void takeWholeBackup(
      ClusterSpec cluster, BackupSettings settings, Destination destination)
      throws IOException, InterruptedException {
    BackupCreator.Outcome outcome;
    try (ApiClient api = BackupCommand.connect(cluster)) {
      outcome =
          new BackupCreator(cluster, api, settings, new StepPrinter(out())::step).run(destination);
    }
    // The schedule may have changed meanwhile.
    BackupSettings current = settings(cluster);
    record(cluster, status -> status.recordStored(current, Instant.now()));
    Manifest manifest = outcome.manifest();
    out()
        .printf(
            "Backup %s is in %s: %s, of which %s is new. Volumes: %d.%n",
            manifest.id(),
            destination,
            ProgressBar.formatSize(outcome.bytes()),
            // restic counts its own metadata as new data, but not in the total.
            ProgressBar.formatSize(Math.min(outcome.bytes(), outcome.addedBytes())),
            manifest.volumes().size());
    manifest.omitted().forEach(omitted -> out().println("Left out: " + omitted));
    if (!settings.images()) {
      out().println("Left out: loaded images; 'backup configure --images' includes them");
    }
    if (reportProblems(manifest.failures())) {
      throw new IOException(
          "backup %s is incomplete: %s".formatted(manifest.id(), manifest.failures().getFirst()));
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
            "The cluster is saved in "
                + target
                + ". It cannot be restored without the passphrase.");
    out()
        .printf(
            "Left out: the data in volumes, node settings and images. See '%s backup configure"
                + " --help'.%n",
            ProgramName.NAME);
  }
}
