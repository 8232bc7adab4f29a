package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.pki.ca.PkiDirectory;

/** One backup to read: a file with the control plane, or a full backup at a destination. */
public sealed interface BackupSource {

  /** Returns the backup's ID, or the file's name. */
  String id();

  /** Extracts and verifies the control plane's part, into an empty directory. */
  ClusterBackup.Content extract(Path directory) throws IOException;

  /** Returns the copy of a volume that existed at the time. */
  default Optional<VolumeCopy> copyOf(String handle) {
    return Optional.empty();
  }

  /**
   * A backup file or a local snapshot.
   *
   * @param passphrase empty for a local snapshot
   */
  record FromFile(Path file, String passphrase) implements BackupSource {
    @Override
    public String id() {
      return String.valueOf(file.getFileName());
    }

    @Override
    public ClusterBackup.Content extract(Path directory) throws IOException {
      return ClusterBackup.read(file, passphrase.toCharArray(), directory);
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }

  /**
   * The datastore of a stopped control plane, with its keys and spec.
   *
   * @param layout a data directory, or what a restore has replaced
   */
  record Datastore(ClusterDataDirLayout layout, HostCommands commands) implements BackupSource {
    /** Returns whether a directory has the files of such a source. */
    public static boolean isIn(Path directory) {
      var layout = new ClusterDataDirLayout(directory);
      return Files.isRegularFile(layout.spec()) && Files.isDirectory(layout.pki());
    }

    @Override
    public String id() {
      return layout.root().toString();
    }

    @Override
    public ClusterBackup.Content extract(Path directory) throws IOException {
      ClusterSpec spec = ClusterSpec.read(layout.spec()).orElseThrow();
      Path snapshot = directory.resolve("store.db");
      commands.saveSnapshot(layout.store(ClusterNetworkDefaults.memberName(1)), snapshot);
      PkiDirectory pki = PkiDirectory.open(layout.pki());
      Map<String, byte[]> caFiles = ControlPlaneCertBundle.read(pki);
      caFiles.putAll(ControlPlaneCertBundle.readLeaves(pki));
      return new ClusterBackup.Content(spec, caFiles, new byte[0], snapshot);
    }

    @Override
    public String toString() {
      return id();
    }
  }

  /** A full backup. */
  record Whole(BackupRepository repository, Entry entry, Manifest manifest)
      implements BackupSource {
    @Override
    public String id() {
      return entry.id();
    }

    @Override
    public ClusterBackup.Content extract(Path directory) throws IOException {
      repository.extract(entry, directory);
      return ClusterBackup.readExported(directory);
    }

    @Override
    public Optional<VolumeCopy> copyOf(String handle) {
      return manifest.volumes().stream().filter(copy -> copy.handle().equals(handle)).findFirst();
    }

    @Override
    public String toString() {
      return repository.destination().location();
    }
  }
}
