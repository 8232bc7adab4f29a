package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Opens lock files. Any user who can read a file can hold a shared lock on it, and so block its
 * owner. Stateless.
 */
public final class LockFiles {
  private LockFiles() {}

  /** Opens or creates a file that only its owner can read. The caller locks the channel. */
  public static FileChannel open(Path file) throws IOException {
    if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      restrict(file);
    }
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(DurableFiles.OWNER_ONLY));
  }

  /**
   * Older releases created lock files with the umask. A group that may write the file, as on a
   * volume with fsGroup, shares it on purpose.
   */
  private static void restrict(Path file) throws IOException {
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
    if (!permissions.equals(DurableFiles.OWNER_ONLY)
        && !permissions.contains(PosixFilePermission.GROUP_WRITE)) {
      Files.setPosixFilePermissions(file, DurableFiles.OWNER_ONLY);
    }
  }
}
