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
import kontiki.kvstore.api.wal.WalDirectory;
import kontiki.kvstore.server.raft.Directories;

/**
 * Records in {@code member/etcd} where etcd's WAL ended at migration time. etcd cannot run without
 * writing past that position.
 *
 * @param file the name of the last WAL file
 * @param end the offset after its last record
 * @param next the bytes at that offset: zeros, or the start of a torn record
 */
record Traces(String file, long end, String next) {
  private static final String NAME = "etcd";
  private static final int NEXT_BYTES = 64;

  /**
   * @param last the last WAL file
   */
  static Traces of(Path last, long end) throws IOException {
    try (FileChannel channel = FileChannel.open(last, StandardOpenOption.READ)) {
      ByteBuffer next = ByteBuffer.allocate(NEXT_BYTES);
      while (next.hasRemaining() && channel.read(next, end + next.position()) >= 0) {
        continue;
      }
      return new Traces(
          String.valueOf(last.getFileName()), end, HexFormat.of().formatHex(next.array()));
    }
  }

  void write(Path member) throws IOException {
    Properties said = new Properties();
    said.setProperty("file", file);
    said.setProperty("end", Long.toString(end));
    said.setProperty("next", next);
    StringWriter text = new StringWriter();
    said.store(text, "Where etcd's log ended when this store took it over");
    Directories.write(member.resolve(NAME), text.toString().getBytes(StandardCharsets.UTF_8));
  }

  static boolean exist(Path member) {
    return Files.exists(member.resolve(NAME));
  }

  /** Returns whether etcd has written to its WAL since the migration; false if the WAL is gone. */
  static boolean areOld(Path member) throws IOException {
    Properties said = new Properties();
    try (var reader = Files.newBufferedReader(member.resolve(NAME))) {
      said.load(reader);
    }
    Optional<Path> last = WalDirectory.last(member.resolve("wal"));
    Traces then =
        new Traces(
            said.getProperty("file", ""),
            Long.parseLong(said.getProperty("end", "0")),
            said.getProperty("next", ""));
    return last.isPresent() && !of(last.get(), then.end()).equals(then);
  }
}
