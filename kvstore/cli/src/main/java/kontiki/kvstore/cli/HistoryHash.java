package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.pb.KeyValue;

/**
 * etcd's HashKV, computed offline. Equal data has an equal hash.
 *
 * @param revision the highest revision included in the hash
 * @param compactRevision the oldest readable revision, or -1 before the first compaction
 */
public record HistoryHash(int hash, long revision, long compactRevision) {
  private static final int NAME_BYTES = 17;

  /**
   * Hashes an etcd snapshot or a copy of its database file. Reads the file more than once and keeps
   * only the keys in memory.
   *
   * @param wanted the highest revision to hash, or 0 for the latest
   */
  static HistoryHash read(Path path, long wanted) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      BoltReader reader = new BoltReader(file);
      if (!reader.buckets().contains("key")) {
        throw new IOException(path + " is not an etcd database: it has no key bucket");
      }
      long compacted = compactRevision(reader);
      long[] newest = {Math.max(1, compacted)};
      reader.forEach("key", (name, _) -> newest[0] = Math.max(newest[0], revision(name)));
      if (wanted > newest[0]) {
        throw new IOException("mvcc: required revision is a future revision");
      }
      if (wanted > 0 && wanted < compacted) {
        throw new IOException("mvcc: required revision has been compacted");
      }
      long last = wanted <= 0 ? newest[0] : wanted;
      return new HistoryHash(hash(reader, compacted, last), last, compacted);
    }
  }

  /**
   * Computes the hash. At or below the compacted revision, only versions that a compaction at
   * {@code last} would keep are included, whether or not the older ones have been removed yet. If
   * no key exists at {@code last}, the versions kept by the actual compaction are included instead.
   */
  private static int hash(BoltReader reader, long compacted, long last) throws IOException {
    Map<ByteString, byte[]> kept = current(reader, last);
    Map<ByteString, byte[]> keeping = kept.isEmpty() ? current(reader, compacted) : kept;
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(StandardCharsets.US_ASCII));
    reader.forEach(
        "key",
        (name, value) -> {
          if (revision(name) > last) {
            return;
          }
          if (revision(name) > compacted
              || Arrays.equals(name, keeping.get(KeyValue.parseFrom(value).getKey()))) {
            crc.update(name);
            crc.update(value);
          }
        });
    return (int) crc.getValue();
  }

  /** Maps each key that exists at the revision to the bbolt key of its version. */
  private static Map<ByteString, byte[]> current(BoltReader reader, long revision)
      throws IOException {
    Map<ByteString, byte[]> current = new HashMap<>();
    reader.forEach(
        "key",
        (name, value) -> {
          if (revision(name) <= revision) {
            ByteString key = KeyValue.parseFrom(value).getKey();
            var unused = name.length > NAME_BYTES ? current.remove(key) : current.put(key, name);
          }
        });
    return current;
  }

  private static long revision(byte[] name) {
    return ByteBuffer.wrap(name).getLong();
  }

  private static long compactRevision(BoltReader reader) throws IOException {
    long[] found = {-1};
    if (reader.buckets().contains("meta")) {
      reader.forEach(
          "meta",
          (name, value) -> {
            if (new String(name, StandardCharsets.US_ASCII).endsWith("CompactRev")
                && value.length >= Long.BYTES) {
              found[0] = Math.max(found[0], ByteBuffer.wrap(value).getLong());
            }
          });
    }
    return found[0];
  }
}
