package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * The datastore, keys and spec that a restore has replaced on a host. They are kept for a time in a
 * directory with the layout of a data directory, which can itself be restored. Stateless.
 *
 * @param id the time of the restore, in the format of a backup's ID
 */
public record ReplacedState(ClusterDataDirLayout host, String id) {
  /** Long enough to notice a wrong restore after a weekend or a holiday. */
  public static final Duration MAX_AGE = Duration.ofDays(7);

  private static final DateTimeFormatter ID_FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final String DELETING_SUFFIX = ".expired";

  private static Path parent(ClusterDataDirLayout host) {
    return host.backups().resolve("replaced");
  }

  /** Returns the directory that has the data of all the host's members. */
  public static Path datastore(ClusterDataDirLayout layout) {
    return layout.root().resolve("store");
  }

  /** Returns what is kept on a host, oldest first. */
  public static List<ReplacedState> list(ClusterDataDirLayout host) throws IOException {
    return DirectoryTrees.list(parent(host)).stream()
        .map(directory -> String.valueOf(directory.getFileName()))
        .filter(name -> name.matches("[0-9]{8}-[0-9]{6}"))
        .map(name -> new ReplacedState(host, name))
        .toList();
  }

  /** Chooses an ID that is later than all others, even if the clock was set back. */
  public static ReplacedState next(ClusterDataDirLayout host, Instant now) throws IOException {
    Instant time = now;
    for (ReplacedState earlier : list(host)) {
      time = Collections.max(List.of(time, earlier.time().plusSeconds(1)));
    }
    return new ReplacedState(host, ID_FORMAT.format(time));
  }

  /** Deletes what is older than {@link #MAX_AGE}. Call it only while the cluster runs. */
  public static void deleteExpired(ClusterDataDirLayout host, Instant now) throws IOException {
    for (ReplacedState state : list(host)) {
      if (!now.isBefore(state.expires())) {
        // After the rename, a half-deleted directory is never listed.
        Files.move(state.directory(), parent(host).resolve(state.id + DELETING_SUFFIX));
      }
    }
    for (Path directory : DirectoryTrees.list(parent(host))) {
      if (directory.toString().endsWith(DELETING_SUFFIX)) {
        DirectoryTrees.delete(directory);
      }
    }
  }

  public Path directory() {
    return parent(host).resolve(id);
  }

  public ClusterDataDirLayout layout() {
    return new ClusterDataDirLayout(directory());
  }

  public Instant time() {
    return BackupIds.time(id);
  }

  public Instant expires() {
    return time().plus(MAX_AGE);
  }

  public long bytes() throws IOException {
    return size(directory());
  }

  /** Returns whether {@link #takeOver} has finished. */
  public boolean isComplete() {
    return Files.exists(datastore(layout()));
  }

  /**
   * Copies the keys and the spec of a stopped host, and then moves its datastore here. After an
   * interruption, it does what is left. Once it is complete, it does nothing.
   */
  public void takeOver() throws IOException {
    if (isComplete()) {
      return;
    }
    DirectoryTrees.delete(directory());
    Files.createDirectories(directory());
    copy(host.pki(), layout().pki());
    copy(host.spec(), layout().spec());
    for (Path each : List.of(directory(), parent(host), host.backups())) {
      DurableFiles.sync(each);
    }
    if (Files.exists(datastore(host))) {
      Files.move(datastore(host), datastore(layout()), StandardCopyOption.ATOMIC_MOVE);
    } else {
      Files.createDirectory(datastore(layout()));
    }
    DurableFiles.sync(directory());
    DurableFiles.sync(host.root());
  }

  private static void copy(Path source, Path target) throws IOException {
    if (Files.exists(source)) {
      Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
      for (Path entry : DirectoryTrees.list(source)) {
        copy(entry, target.resolve(source.relativize(entry)));
      }
      DurableFiles.sync(target);
    }
  }

  /** Returns the size of the files in a tree, which a running member may be changing. */
  public static long size(Path tree) throws IOException {
    long bytes = Files.isRegularFile(tree) ? tree.toFile().length() : 0;
    for (Path entry : DirectoryTrees.list(tree)) {
      bytes += size(entry);
    }
    return bytes;
  }
}
