package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import kontiki.base.text.Units;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSettings.NamespaceLimits;
import kontiki.node.setup.maintenance.backup.BackupSettings.Schedule;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.RetentionTiers;
import kontiki.node.setup.maintenance.backup.VolumeReport;
import kontiki.node.setup.maintenance.backup.WorkDirectory;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.component.DurationFlag;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup configure}: changes and shows the cluster's settings for backups. */
@Command(
    name = "configure",
    sortOptions = false,
    description = {
      "Set where and when the cluster is backed up, and print the settings. Those that you do not"
          + " give stay as they are. Requires root, on a control plane, and restic on every host."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup configure /mnt/backups",
      "  sudo "
          + ProgramName.IN_HELP
          + " backup configure s3:https://s3.example.com/backups/prod --env-file s3.env",
      "  sudo " + ProgramName.IN_HELP + " backup configure --schedule '@every 6h' --keep 28",
      "  sudo " + ProgramName.IN_HELP + " backup configure --keep-weekly 4 --keep-monthly 12"
    })
final class BackupConfigureCommand extends HostCommand {
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);
  private static final Duration MAX_NAMESPACE_TIME = Duration.ofDays(7);

  @Parameters(
      arity = "0..1",
      paramLabel = "DESTINATION",
      description = "Where full backups go: " + BackupAccessFlags.DESTINATION_HELP + ".")
  private @Nullable String location;

  @Mixin private BackupAccessFlags access = new BackupAccessFlags();

  @Option(
      names = "--worker-env-file",
      paramLabel = "FILE",
      description =
          "For S3: like --env-file, for all other hosts. Their keys need no right to delete.")
  private @Nullable Path workerEnvironmentFile;

  @Option(
      names = "--resume",
      description = "After a restore: take scheduled backups again, and let old ones expire.")
  private boolean resume;

  @Option(
      names = "--schedule",
      paramLabel = "CRON",
      description = "When to take a full backup, in UTC, or 'off' (default: '0 3 * * *').")
  private @Nullable String schedule;

  @Option(names = "--keep", paramLabel = "N", description = "How many to keep (default: 7).")
  private @Nullable Integer keep;

  @Option(
      names = "--keep-daily",
      paramLabel = "N",
      description = "Also keep the last complete backup of each of N days (default: 0).")
  private @Nullable Integer keepDaily;

  @Option(names = "--keep-weekly", paramLabel = "N", description = "The same for weeks.")
  private @Nullable Integer keepWeekly;

  @Option(names = "--keep-monthly", paramLabel = "N", description = "The same for months.")
  private @Nullable Integer keepMonthly;

  @Option(
      names = "--max-pause",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description =
          "How long to pause a pod without hooks, if it writes to a volume during the copy; 0s for"
              + " never (default: 10s).")
  private @Nullable Duration maxPause;

  @Option(
      names = "--namespace-time",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "The time for the hooks and copies of each namespace (default: 4h).")
  private @Nullable Duration namespaceTime;

  @Option(
      names = "--namespace-size",
      paramLabel = "SIZE",
      description =
          "The most data of each namespace on each node; 0 for four times the size of the node's"
              + " disk (default: 0).")
  private @Nullable String namespaceSize;

  @Option(
      names = "--images",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = "Include the images of 'image load' (default: false).")
  private @Nullable Boolean images;

  @Option(
      names = "--remove-destination",
      description = "Stop taking full backups, and forget the passphrase. No backup is deleted.")
  private boolean remove;

  @Option(
      names = "--snapshot-schedule",
      paramLabel = "CRON",
      description = "When to take a local snapshot, in UTC, or 'off' (default: '@every 12h').")
  private @Nullable String snapshotSchedule;

  @Option(
      names = "--snapshot-keep",
      paramLabel = "N",
      description = "How many local snapshots each control plane keeps (default: 5).")
  private @Nullable Integer snapshotKeep;

  @Option(
      names = "--snapshot-budget",
      paramLabel = "SIZE",
      description = "Their most disk space; the newest is always kept (default: 2Gi).")
  private @Nullable String snapshotBudget;

  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Override
  public Integer call() throws IOException {
    if (location == null ? access.isAnyGiven() || workerEnvironmentFile != null : remove) {
      throw usageError(
          location == null
              ? "name the DESTINATION that the passphrase or credentials are for"
              : "--remove-destination takes no DESTINATION");
    }
    ClusterSpec cluster = dataDir.controlPlane();
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      BackupContext context = BackupCommand.context(cluster, api, err()::println);
      BackupSuspension.publish(context.host(), context.layout(), context.api());
      BackupSettings old = context.settings().read();
      BackupSettings settings = changed(old);
      if (location != null) {
        check(cluster, context, settings);
      }
      if (!settings.equals(old)) {
        context.settings().write(settings);
      }
      boolean isMoved =
          !String.valueOf(old.destination()).equals(String.valueOf(settings.destination()));
      if (resume || isMoved) {
        context.status().resume(settings, Instant.now(), isMoved);
      } else if (location != null || schedule != null) {
        context.status().schedule(settings, Instant.now());
      }
      if (isMoved) {
        VolumeReport.clear(context);
      }
      print(settings);
      if (context.status().state().isSuspended()) {
        warn("backups are suspended since a restore: check --keep, and add --resume");
      }
    }
    return 0;
  }

  private BackupSettings changed(BackupSettings old) throws IOException {
    if (maxPause != null && (maxPause.isNegative() || maxPause.compareTo(MAX_PAUSE) > 0)) {
      throw usageError("--max-pause must be from 0s to 10m");
    }
    try {
      Schedule backups = changed(old.backups(), schedule, keep, changed(old.backups().tiers()));
      Schedule snapshots =
          changed(old.snapshots(), snapshotSchedule, snapshotKeep, RetentionTiers.NONE);
      long budget =
          snapshotBudget == null
              ? old.snapshotBudgetBytes()
              : Quantity.parse(snapshotBudget).units();
      if (budget <= 0) {
        throw usageError("--snapshot-budget must be a size such as 2Gi");
      }
      return new BackupSettings(
          location != null
              ? access
                  .destination(location, workerEnvironmentFile)
                  .withWorkerKeysOf(old.destination())
              : remove ? null : old.destination(),
          location != null ? access.newPassphrase() : remove ? "" : old.passphrase(),
          backups,
          maxPause == null ? old.maxPauseSeconds() : Math.ceilDiv(maxPause.toMillis(), 1000),
          Objects.requireNonNullElse(images, old.images()),
          snapshots,
          budget,
          changed(old.namespaceLimits()));
    } catch (IllegalArgumentException invalid) {
      throw usageError(String.valueOf(invalid.getMessage()));
    }
  }

  private NamespaceLimits changed(NamespaceLimits old) {
    long seconds = namespaceTime == null ? old.seconds() : namespaceTime.toSeconds();
    if (seconds < 1 || seconds > MAX_NAMESPACE_TIME.toSeconds()) {
      throw usageError("--namespace-time must be from 1s to 168h");
    }
    long bytes = namespaceSize == null ? old.bytes() : Quantity.parse(namespaceSize).units();
    if (bytes < 0) {
      throw usageError("--namespace-size must be a size such as 100Gi");
    }
    return new NamespaceLimits(seconds, bytes);
  }

  private RetentionTiers changed(RetentionTiers old) {
    return new RetentionTiers(
        Objects.requireNonNullElse(keepDaily, old.daily()),
        Objects.requireNonNullElse(keepWeekly, old.weekly()),
        Objects.requireNonNullElse(keepMonthly, old.monthly()));
  }

  private static Schedule changed(
      Schedule old, @Nullable String cron, @Nullable Integer count, RetentionTiers tiers) {
    return new Schedule(
        Objects.requireNonNullElse(cron, old.cron()),
        Objects.requireNonNullElse(count, old.keep()),
        tiers);
  }

  /** Opens or creates the repository, so that only settings that work are saved. */
  private void check(ClusterSpec cluster, BackupContext context, BackupSettings settings)
      throws IOException {
    Destination destination = settings.requireDestination();
    if (!Destination.isRemote(destination.location())) {
      Path directory = Path.of(destination.location());
      if (!Files.isDirectory(directory)) {
        throw new IOException("directory " + directory + " does not exist: create it first");
      }
      if (directory.toRealPath().startsWith(cluster.dataDirectory().toRealPath())) {
        throw new IOException(directory + " would be deleted with the cluster: choose another one");
      }
    }
    try (WorkDirectory work = WorkDirectory.temporary()) {
      var storage = new Restic.Access(context.host(), destination, work.path(), context.progress());
      var _ = new BackupRepository(storage, settings.passphrase(), true).listOwn(context.api());
    }
  }

  private static String describe(Schedule schedule) {
    return schedule.cron() + (schedule.cron().matches("off|@every .*") ? "" : " (UTC)");
  }

  private static String describe(RetentionTiers tiers) {
    return tiers.equals(RetentionTiers.NONE)
        ? ""
        : " and %d daily, %d weekly and %d monthly ones"
            .formatted(tiers.daily(), tiers.weekly(), tiers.monthly());
  }

  private void print(BackupSettings settings) {
    out()
        .printf(
            "Local snapshots: %s, keeping %d within %s%n",
            describe(settings.snapshots()),
            settings.snapshots().keep(),
            Units.formatSize(settings.snapshotBudgetBytes()));
    if (settings.destination() == null) {
      out().println("Full backups:    none, because there is no destination");
      return;
    }
    out()
        .printf(
            """
            Full backups:    %s, keeping %d%s, %s loaded images
            Destination:     %s%s
            Pods:            %s
            Each namespace:  %s, and %s on each node
            """,
            describe(settings.backups()),
            settings.backups().keep(),
            describe(settings.backups().tiers()),
            settings.images() ? "with" : "without",
            settings.destination(),
            settings.destination().workerEnvironment().isEmpty()
                ? ""
                : ", with other keys for workers",
            settings.maxPauseSeconds() == 0
                ? "never paused, so a volume that is being written needs hooks"
                : "paused for up to %d s if they write to a volume and have no hook"
                    .formatted(settings.maxPauseSeconds()),
            HumanDuration.of(Duration.ofSeconds(settings.namespaceLimits().seconds())),
            settings.namespaceLimits().bytes() == 0
                ? "four times the disk's size"
                : Units.formatSize(settings.namespaceLimits().bytes()));
    if (location != null) {
      out()
          .printf(
              "%nKeep the passphrase and credentials outside the cluster. '%s backup create' takes"
                  + " a backup now.%n",
              ProgramName.NAME);
    }
  }
}
