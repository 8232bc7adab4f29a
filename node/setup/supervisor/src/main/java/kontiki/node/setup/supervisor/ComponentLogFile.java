package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rotates and reads a component's log file. The component writes the file directly so that it can
 * outlive its supervisor, which therefore rotates by copying and truncating.
 */
public final class ComponentLogFile {

  /** The size at which a log is rotated. */
  static final long SIZE_LIMIT_BYTES = 16L << 20;

  /** The number of rotated logs to keep. */
  static final int MAX_BACKUPS = 2;

  private static final int TAIL_BYTES = 64 << 10;

  private static final Pattern ERROR =
      Pattern.compile(
          "\\bERROR\\b|^error: |level=(error|fatal)|\\bException\\b|^Error|OutOfMemoryError",
          Pattern.MULTILINE);

  private ComponentLogFile() {}

  /** Rotates the log if it has reached the limit. Lines written during the rotation may be lost. */
  static void rotateIfFull(Path file, long limitBytes) throws IOException {
    if (!Files.exists(file) || Files.size(file) < limitBytes) {
      return;
    }
    for (int i = MAX_BACKUPS - 1; i >= 1; i--) {
      Path older = numbered(file, i);
      if (Files.exists(older)) {
        Files.move(older, numbered(file, i + 1), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.copy(file, numbered(file, 1), StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(0);
    }
  }

  private static Path numbered(Path file, int number) {
    return file.resolveSibling(file.getFileName() + "." + number);
  }

  /** Returns a log's last error, or else its last line, with a label. Empty for an empty log. */
  public static String lastRelevantLine(Path file) {
    return lastError(file)
        .map(line -> "last error: " + line)
        .or(() -> lastLine(file).map(line -> "last line: " + line))
        .orElse("");
  }

  /** Returns the last line that looks like an error. */
  static Optional<String> lastError(Path file) {
    return tail(file).reversed().stream()
        .filter(line -> ERROR.matcher(line).find())
        .findFirst()
        .map(String::strip);
  }

  private static Optional<String> lastLine(Path file) {
    List<String> lines = tail(file);
    return lines.isEmpty() ? Optional.empty() : Optional.of(lines.getLast().strip());
  }

  private static List<String> tail(Path file) {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      long length = in.length();
      byte[] bytes = new byte[(int) Math.min(length, TAIL_BYTES)];
      in.seek(length - bytes.length);
      in.readFully(bytes);
      return new String(bytes, StandardCharsets.UTF_8)
          .lines()
          // Skip the JVM's echo of options from the environment, in which a path may look like an
          // error.
          .filter(line -> !line.isBlank() && !line.startsWith("Picked up "))
          .toList();
    } catch (IOException absent) {
      return List.of();
    }
  }
}
