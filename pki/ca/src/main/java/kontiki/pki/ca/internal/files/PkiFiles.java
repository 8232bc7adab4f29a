package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;

/**
 * Writes files atomically and with the right permissions from the start: the content goes to a
 * temporary file that is synced and renamed, and then the directory is synced. Stateless.
 */
public final class PkiFiles {
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FILE = mode("rw-------");
  private static final FileAttribute<Set<PosixFilePermission>> PUBLIC_FILE = mode("rw-r--r--");
  private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY = mode("rwx------");

  private PkiFiles() {}

  public static void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory, DIRECTORY);
  }

  public static void writePrivate(Path file, String text) throws IOException {
    writePrivate(file, text.getBytes(StandardCharsets.US_ASCII));
  }

  public static void writePrivate(Path file, byte[] content) throws IOException {
    write(file, content, PRIVATE_FILE);
  }

  /**
   * Prevents overwriting a file at a path that the user specified.
   *
   * @throws PkiException if the file exists
   */
  public static void requireAbsent(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new PkiException(file + ": already exists: move it away, or choose another name");
    }
  }

  public static void writePublic(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.US_ASCII), PUBLIC_FILE);
  }

  public static String read(Path file) throws IOException {
    return TextFiles.readPem(file);
  }

  /**
   * Returns a message for the user. For these two exceptions, the JDK's message is only the path.
   */
  public static String errorMessage(IOException e) {
    return switch (e) {
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
      case IOException other -> String.valueOf(other.getMessage());
    };
  }

  private static void write(
      Path file, byte[] content, FileAttribute<Set<PosixFilePermission>> permissions)
      throws IOException {
    Path temporary = file.resolveSibling("." + file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    try {
      Set<StandardOpenOption> options =
          Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      try (FileChannel channel = FileChannel.open(temporary, options, permissions)) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        channel.force(true);
      }
      // The umask may have cleared permission bits at creation.
      Files.setPosixFilePermissions(temporary, permissions.value());
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      syncDirectory(temporary.resolveSibling("."));
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static FileAttribute<Set<PosixFilePermission>> mode(String mode) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
  }
}
