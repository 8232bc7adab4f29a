package kontiki.kvstore.cli.snapshot;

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
public record KvHistoryHash(int hash, long revision, long compactRevision) {
  private static final int REVISION_KEY_BYTES = 17;

  /**
   * Hashes an etcd snapshot or a copy of its database file. Reads the file more than once and keeps
   * only the keys in memory.
   *
   * @param requestedRevision the highest revision to hash, or 0 for the latest
   */
  static KvHistoryHash read(Path path, long requestedRevision) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      BoltReader reader = new BoltReader(file);
      if (!reader.buckets().contains("key")) {
        throw new IOException(path + " is not an etcd database: it has no key bucket");
      }
      long compacted = compactRevision(reader);
      long[] latest = {Math.max(1, compacted)};
      reader.forEach("key", (name, _) -> latest[0] = Math.max(latest[0], revision(name)));
      if (requestedRevision > latest[0]) {
        throw new IOException("mvcc: required revision is a future revision");
      }
      if (requestedRevision > 0 && requestedRevision < compacted) {
        throw new IOException("mvcc: required revision has been compacted");
      }
      long last = requestedRevision <= 0 ? latest[0] : requestedRevision;
      return new KvHistoryHash(hash(reader, compacted, last), last, compacted);
    }
  }

  /**
   * Computes the hash. At or below the compacted revision, only versions that a compaction at
   * {@code last} would keep are included, whether or not the older ones have been removed yet. If
   * no key exists at {@code last}, the versions kept by the actual compaction are included instead.
   */
  private static int hash(BoltReader reader, long compacted, long last) throws IOException {
    Map<ByteString, byte[]> liveAtLast = liveVersions(reader, last);
    Map<ByteString, byte[]> retained =
        liveAtLast.isEmpty() ? liveVersions(reader, compacted) : liveAtLast;
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(StandardCharsets.US_ASCII));
    reader.forEach(
        "key",
        (name, value) -> {
          if (revision(name) > last) {
            return;
          }
          if (revision(name) > compacted
              || Arrays.equals(name, retained.get(KeyValue.parseFrom(value).getKey()))) {
            crc.update(name);
            crc.update(value);
          }
        });
    return (int) crc.getValue();
  }

  /** Maps each key that exists at the revision to the bbolt key of its version. */
  private static Map<ByteString, byte[]> liveVersions(BoltReader reader, long revision)
      throws IOException {
    Map<ByteString, byte[]> live = new HashMap<>();
    reader.forEach(
        "key",
        (name, value) -> {
          if (revision(name) <= revision) {
            ByteString key = KeyValue.parseFrom(value).getKey();
            var _ = name.length > REVISION_KEY_BYTES ? live.remove(key) : live.put(key, name);
          }
        });
    return live;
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
