package kontiki.kvstore.server.takeover;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Properties;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.wal.WalDirectory;

/**
 * Records in {@code member/etcd} where etcd's WAL ended at migration time. etcd cannot run without
 * writing past that position.
 *
 * @param file the name of the last WAL file
 * @param end the offset after its last record
 * @param next the bytes at that offset: zeros, or the start of a torn record
 */
record MigrationMarker(String file, long end, String next) {
  private static final String FILE_NAME = "etcd";
  private static final int NEXT_BYTES = 64;

  /**
   * @param last the last WAL file
   */
  static MigrationMarker of(Path last, long end) throws IOException {
    try (FileChannel channel = FileChannel.open(last, StandardOpenOption.READ)) {
      ByteBuffer next = ByteBuffer.allocate(NEXT_BYTES);
      while (next.hasRemaining() && channel.read(next, end + next.position()) >= 0) {
        continue;
      }
      return new MigrationMarker(
          String.valueOf(last.getFileName()), end, HexFormat.of().formatHex(next.array()));
    }
  }

  void write(Path member) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("file", file);
    properties.setProperty("end", Long.toString(end));
    properties.setProperty("next", next);
    StringWriter text = new StringWriter();
    properties.store(text, "Where etcd's log ended when this store took it over");
    DurableFiles.write(member.resolve(FILE_NAME), text.toString().getBytes(StandardCharsets.UTF_8));
  }

  static boolean exists(Path member) {
    return Files.exists(member.resolve(FILE_NAME));
  }

  /** Returns whether etcd has written to its WAL since the migration; false if the WAL is gone. */
  static boolean isStale(Path member, Path wal) throws IOException {
    Properties properties = new Properties();
    try (var reader = Files.newBufferedReader(member.resolve(FILE_NAME))) {
      properties.load(reader);
    }
    Optional<Path> last = WalDirectory.last(wal);
    MigrationMarker recorded =
        new MigrationMarker(
            properties.getProperty("file", ""),
            Long.parseLong(properties.getProperty("end", "0")),
            properties.getProperty("next", ""));
    return last.isPresent() && !of(last.get(), recorded.end()).equals(recorded);
  }
}
