package kontiki.kvstore.api.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.bolt.SnapshotDigest;
import kontiki.kvstore.api.pb.KeyValue;

/**
 * Describes the base snapshot of a backup chain.
 *
 * @param tip its newest revision
 * @param compactRevision the oldest revision that can be read from it
 */
public record Base(Position.Tip tip, long compactRevision) {
  private static final int PUT_NAME_BYTES = 17;

  /**
   * Reads and verifies the whole snapshot file.
   *
   * @throws BackupException if the file is corrupt
   */
  public static Base read(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      if (SnapshotDigest.check(file) != SnapshotDigest.SOUND) {
        throw new BackupException(path + " is damaged: its content does not match its checksum");
      }
      BoltReader reader = new BoltReader(file);
      long compacted = compactRevision(reader);
      long[] newest = {Math.max(1, compacted)};
      CRC32C puts = new CRC32C();
      reader.forEach(
          "key",
          (name, value) -> {
            long revision = ByteBuffer.wrap(name).getLong();
            if (revision > newest[0]) {
              newest[0] = revision;
              puts.reset();
            }
            KeyValue kv = KeyValue.parseFrom(value);
            // An empty key marks a revision that a restore skipped to.
            if (revision == newest[0] && name.length == PUT_NAME_BYTES && !kv.getKey().isEmpty()) {
              puts.update(kv.toByteArray());
            }
          });
      return new Base(new Position.Tip(newest[0], (int) puts.getValue()), compacted);
    }
  }

  private static long compactRevision(BoltReader reader) throws IOException {
    long[] found = {0};
    for (String name : new String[] {"scheduledCompactRev", "finishedCompactRev"}) {
      byte[] wanted = name.getBytes(StandardCharsets.US_ASCII);
      reader.forEach(
          "meta",
          (key, value) -> {
            if (Arrays.equals(key, wanted)) {
              found[0] = Math.max(found[0], ByteBuffer.wrap(value).getLong());
            }
          });
    }
    return found[0];
  }
}
