package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import kontiki.base.files.FileWatcher;
import kontiki.base.files.LockFiles;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.supervisor.ComponentLauncher;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supervisor's part in backups. It starts the scheduled ones as commands, so that they cannot
 * exhaust its memory, and resumes the pods that a killed backup has left paused.
 */
public final class BackupScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final Duration PERIOD = Duration.ofSeconds(30);
  private static final Duration RECOVERY_PERIOD = Duration.ofSeconds(1);
  private static final Duration RETRY_PERIOD = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final InstantSource clock;
  private final Host host = new LocalHost();

  private BackupScheduler(ClusterSpec spec, InstantSource clock) {
    this.spec = spec;
    this.clock = clock;
  }

  /** Starts the background threads, which run until the process exits. */
  public static void start(ClusterSpec spec, InstantSource clock) {
    BackupScheduler scheduler = new BackupScheduler(spec, clock);
    Thread.ofVirtual().name("backup-recovery").start(scheduler::recoverForever);
    if (spec.hasControlPlane()) {
      Thread.ofVirtual().name("backup-schedule").start(scheduler::scheduleForever);
    }
  }

  private void scheduleForever() {
    KubeConfig admin =
        new KubeconfigGenerator(PkiDirectory.open(spec.layout().pki()), spec.network())
            .reloadingAdmin();
    String logged = "";
    try {
      // The first seconds belong to the components.
      Thread.sleep(PERIOD);
      try (ApiClient api = ApiClient.forComponent(admin, "kontiki")) {
        while (true) {
          String error = startDueBackups(new HttpClusterApi(api));
          if (!error.isEmpty() && !error.equals(logged)) {
            LOG.warn("cannot follow the backup schedule: reason={}", error);
          }
          logged = error;
          Thread.sleep(PERIOD);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns an error, or an empty string. */
  private String startDueBackups(ClusterApi api) {
    try {
      BackupSuspension.publish(host, spec.layout(), api);
      BackupSettingsSecret secret = new BackupSettingsSecret(host, spec.layout(), api);
      BackupSettings settings = secret.read();
      Instant now = clock.instant();
      if (isSnapshotDue(settings, now)) {
        start("--snapshot");
      }
      if (new BackupStatus(api).claimScheduledRun(settings, now)) {
        start("--scheduled");
      }
      new LastBackupFile(spec.layout()).update(api);
      ReplacedState.deleteExpired(spec.layout(), now);
      // This is last, so that a refused write stops no backup.
      secret.encryptIfClear();
      return "";
    } catch (IOException | ApiException | PkiException | UncheckedIOException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  /** The time of the last attempt is on disk, so one that falls in a downtime is made up for. */
  private boolean isSnapshotDue(BackupSettings settings, Instant now) throws IOException {
    Path attempt = WorkDirectory.parent(spec.layout()).resolve("last-snapshot-attempt");
    if (Files.notExists(attempt)) {
      Files.createFile(attempt);
    }
    Instant last = Files.getLastModifiedTime(attempt).toInstant();
    boolean isDue = settings.snapshots().next(last).filter(due -> !due.isAfter(now)).isPresent();
    if (isDue || last.isAfter(now)) {
      Files.setLastModifiedTime(attempt, FileTime.from(now));
    }
    return isDue;
  }

  private void start(String flag) throws IOException {
    List<String> arguments =
        List.of("backup", "create", flag, "--data-dir", spec.dataDirectory().toString());
    ProcessBuilder builder = new ProcessBuilder(ComponentLauncher.command("", arguments));
    builder.environment().remove(ClusterSpec.COMPONENT_VARIABLE);
    builder.environment().remove(ComponentLauncher.JVM_OPTIONS_VARIABLE);
    // The output goes to the supervisor's log.
    builder.inheritIO().start();
  }

  private void recoverForever() {
    Path pending = PodControl.directory(spec.layout());
    List<String> logged = List.of();
    try (FileWatcher watcher = new FileWatcher(List.of(pending))) {
      while (true) {
        boolean isActive = false;
        List<String> errors;
        try {
          isActive = !PodControl.files(host, spec.layout()).isEmpty();
          errors = isActive ? recover() : List.of();
        } catch (IOException | IllegalArgumentException failed) {
          errors = List.of(ErrorText.of(failed));
        }
        if (!errors.equals(logged)) {
          errors.forEach(error -> LOG.warn("cannot clean up after a backup: reason={}", error));
        }
        logged = errors;
        if (errors.isEmpty()) {
          watcher.await(isActive ? RECOVERY_PERIOD : FileWatcher.RESYNC_INTERVAL);
        } else {
          // An attempt writes the watched file, and holds the lock that a backup may wait for.
          Thread.sleep(RETRY_PERIOD);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private List<String> recover() throws IOException {
    ClusterDataDirLayout layout = spec.layout();
    try (FileChannel lock = LockFiles.open(WorkDirectory.lockFile(layout, NodeTaskRunner.LOCK))) {
      return PodControl.recover(
          host, layout, ContainerdRuntime.opener(host, layout), lock.tryLock() != null);
    }
  }
}
