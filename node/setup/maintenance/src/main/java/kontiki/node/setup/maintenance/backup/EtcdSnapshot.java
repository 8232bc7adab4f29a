package kontiki.node.setup.maintenance.backup;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.bolt.BoltWriter;
import kontiki.kvstore.api.bolt.SnapshotDigest;
import kontiki.kvstore.api.pb.KeyValue;

/** Reads the current keys of an etcd snapshot. Keeps no values in memory. Not thread-safe. */
public final class EtcdSnapshot {
  /** The length of a revision in the key bucket. That of a deletion has one more byte. */
  private static final int REVISION_BYTES = 17;

  private final BoltReader reader;
  private final Map<ByteString, byte[]> latestRevisions = new HashMap<>();
  private long revision;

  /** Returns the replacement of a key and its value, or empty to leave the key out. */
  public interface Transformer {
    Optional<KeyValue> transform(KeyValue current);
  }

  public EtcdSnapshot(FileChannel file, Path origin) throws IOException {
    if (SnapshotDigest.check(file) != SnapshotDigest.SOUND) {
      throw new IOException(
          origin + " is damaged or is not an etcd snapshot: take one with 'etcdctl snapshot save'");
    }
    reader = new BoltReader(file);
    reader.forEach(
        "key",
        (name, value) -> {
          observe(name);
          ByteString key = KeyValue.parseFrom(value).getKey();
          // etcdutl marks a bumped revision with an empty key.
          if (name.length > REVISION_BYTES || key.isEmpty()) {
            latestRevisions.remove(key);
          } else {
            latestRevisions.put(key, name);
          }
        });
    reader.forEach(
        "meta",
        (name, value) -> {
          if (new String(name, StandardCharsets.US_ASCII).endsWith("CompactRev")) {
            observe(value);
          }
        });
  }

  private void observe(byte[] encodedRevision) {
    revision = Math.max(revision, ByteBuffer.wrap(encodedRevision).getLong());
  }

  public long revision() {
    return revision;
  }

  public int keyCount() {
    return latestRevisions.size();
  }

  /** Returns what follows the prefix in each key that has it. */
  public List<String> namesBelow(String prefix) {
    return latestRevisions.keySet().stream()
        .map(ByteString::toStringUtf8)
        .filter(key -> key.startsWith(prefix))
        .map(key -> key.substring(prefix.length()))
        .sorted()
        .toList();
  }

  /** Visits the current version of each key. */
  public void forEach(Consumer<KeyValue> action) throws IOException {
    reader.forEach(
        "key",
        (name, value) -> {
          KeyValue version = KeyValue.parseFrom(value);
          if (Arrays.equals(name, latestRevisions.get(version.getKey()))) {
            action.accept(version);
          }
        });
  }

  /** Writes a database without history, with the same revisions and leases as this one. */
  public void copyTo(FileChannel file, Transformer transformer) throws IOException {
    BoltWriter out = new BoltWriter(file);
    out.bucket("key");
    reader.forEach(
        "key",
        (name, value) -> {
          KeyValue version = KeyValue.parseFrom(value);
          if (Arrays.equals(name, latestRevisions.get(version.getKey()))) {
            Optional<KeyValue> replacement = transformer.transform(version);
            if (replacement.isPresent()) {
              out.add(name, replacement.get().toByteArray());
            }
          }
        });
    out.bucket("lease");
    reader.forEach("lease", out::add);
    out.bucket("meta");
    out.add(
        "finishedCompactRev".getBytes(StandardCharsets.US_ASCII),
        ByteBuffer.allocate(REVISION_BYTES).putLong(revision).put((byte) '_').array());
    out.finish();
  }
}
