package kontiki.kvstore.server.takeover;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.pb.AlarmMember;

/**
 * Metadata from etcd's bbolt database.
 *
 * @param appliedIndex the index of the last applied entry
 * @param version the storage schema version, such as {@code 3.6.0}; empty before 3.6
 */
record EtcdBackendInfo(Path file, long appliedIndex, String version, List<AlarmMember> alarms) {

  static EtcdBackendInfo read(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      BoltReader reader = new BoltReader(file);
      if (!reader.buckets().contains("key") || !reader.buckets().contains("meta")) {
        throw new IOException("it has no etcd v3 data");
      }
      long[] applied = {0};
      String[] version = {""};
      reader.forEach(
          "meta",
          (name, value) -> {
            switch (new String(name, StandardCharsets.US_ASCII)) {
              case "consistent_index" -> applied[0] = parseIndex(value);
              case "storageVersion" -> version[0] = new String(value, StandardCharsets.UTF_8);
              default -> {}
            }
          });
      List<AlarmMember> alarms = new ArrayList<>();
      reader.forEach("alarm", (alarm, _) -> alarms.add(AlarmMember.parseFrom(alarm)));
      return new EtcdBackendInfo(path, applied[0], version[0], alarms);
    }
  }

  private static long parseIndex(byte[] value) throws IOException {
    if (value.length != Long.BYTES) {
      throw new IOException("its consistent index is invalid");
    }
    return ByteBuffer.wrap(value).getLong();
  }
}
