package kontiki.kvstore.cli.snapshot;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.pb.KeyValue;

/**
 * The status of a snapshot file, as etcdutl reports it.
 *
 * @param hash CRC32C of the names and contents of all buckets
 * @param revision the latest revision
 * @param totalKeys the number of keys at that revision
 * @param totalSize the database size in bytes, excluding the trailing checksum
 */
public record SnapshotStatus(int hash, long revision, long totalKeys, long totalSize) {
  private static final int REVISION_KEY_BYTES = 17;

  /** Reads the whole file, keeping only the keys in memory. */
  static SnapshotStatus read(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      BoltReader reader = new BoltReader(file);
      CRC32C crc = new CRC32C();
      long[] revision = {0};
      Set<ByteString> keys = new HashSet<>();
      for (String bucket : reader.buckets()) {
        crc.update(bucket.getBytes(StandardCharsets.UTF_8));
        boolean isKeyBucket = bucket.equals("key");
        reader.forEach(
            bucket,
            (name, value) -> {
              crc.update(name);
              crc.update(value);
              if (isKeyBucket) {
                revision[0] = ByteBuffer.wrap(name).getLong();
                ByteString key = KeyValue.parseFrom(value).getKey();
                var _ = name.length > REVISION_KEY_BYTES ? keys.remove(key) : keys.add(key);
              }
            });
      }
      return new SnapshotStatus((int) crc.getValue(), revision[0], keys.size(), reader.size());
    }
  }
}
