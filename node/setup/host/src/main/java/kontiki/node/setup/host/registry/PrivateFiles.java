package kontiki.node.setup.host.registry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import kontiki.base.files.DurableFiles;

/** Reads and writes small files that may contain passwords, so only their owner may read them. */
public final class PrivateFiles {
  private PrivateFiles() {}

  /** Returns the content, or an empty array if the file does not exist. */
  public static byte[] read(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException absent) {
      return new byte[0];
    }
  }

  public static String readText(Path file) throws IOException {
    return new String(read(file), StandardCharsets.UTF_8);
  }

  /** Replaces the file atomically, unless it has this content already. Empty content deletes it. */
  public static void write(Path file, byte[] content) throws IOException {
    if (content.length == 0) {
      Files.deleteIfExists(file);
      return;
    }
    if (Arrays.equals(read(file), content)) {
      return;
    }
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    DurableFiles.writeShared(file, content, DurableFiles.OWNER_ONLY);
  }

  public static void write(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8));
  }
}
