package kontiki.kvstore.api.wal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists WAL files, named {@code SEQUENCE-FIRSTINDEX.wal} with 16 hexadecimal digits each. */
public final class WalDirectory {
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-[0-9a-f]{16}\\.wal");

  private WalDirectory() {}

  /**
   * Returns the WAL files in order, or an empty list if the directory does not exist.
   *
   * @throws DamagedLogException if the sequence has a gap
   */
  public static List<Path> files(Path directory) throws IOException {
    List<Path> files = all(directory);
    for (int i = 1; i < files.size(); i++) {
      if (sequence(files.get(i)) != sequence(files.get(i - 1)) + 1) {
        throw new DamagedLogException(
            directory
                + " is missing a WAL file between "
                + name(files.get(i - 1))
                + " and "
                + name(files.get(i)));
      }
    }
    return files;
  }

  /** Returns the file that etcd appends to, or empty if there is no WAL file or no directory. */
  public static Optional<Path> last(Path directory) throws IOException {
    return all(directory).reversed().stream().findFirst();
  }

  private static List<Path> all(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> NAME.matcher(name(file)).matches())
          .sorted(Comparator.comparing(WalDirectory::name))
          .toList();
    }
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static long sequence(Path file) {
    Matcher name = NAME.matcher(name(file));
    if (!name.matches()) {
      throw new IllegalArgumentException(file + " is not a WAL file");
    }
    return Long.parseUnsignedLong(name.group(1), 16);
  }
}
