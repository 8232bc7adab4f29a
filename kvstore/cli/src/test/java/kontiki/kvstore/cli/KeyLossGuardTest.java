package kontiki.kvstore.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyLossGuardTest {
  private static final List<ByteString> KEYS =
      Stream.of(
              "\0",
              "/",
              "/reg",
              "/registry",
              "/registry/",
              "/registry/a",
              "/registry/a/b",
              "/registry/z",
              "/registry0",
              "/s",
              "a")
          .map(ByteString::copyFromUtf8)
          .toList();

  @Test
  void findsExactlyTheObjectsOfEveryRange() {
    List<KeyRange> ranges = new ArrayList<>();
    for (ByteString key : KEYS) {
      ranges.addAll(List.of(KeyRange.single(key), KeyRange.prefix(key), KeyRange.from(key)));
      KEYS.forEach(end -> ranges.add(new KeyRange(key, end)));
    }
    for (KeyRange range : ranges) {
      for (ByteString key : KEYS) {
        assertThat(KeyLossGuard.objectsIn(range).filter(part -> part.contains(key)).isPresent())
            .as("%s in %s", key.toStringUtf8(), range)
            .isEqualTo(range.contains(key) && key.toStringUtf8().startsWith("/registry/"));
      }
    }
  }

  @Test
  void listsTheSizeOfAllKeysAndValues(@TempDir Path directory) throws IOException {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    try (EtcdProcess etcd = EtcdProcess.start(directory)) {
      // More than two pages, with 8 bytes for each key and its value.
      String puts =
          IntStream.range(100, 220).mapToObj("put k%d four\n"::formatted).collect(joining());
      assertThat(etcd.etcdctl("\n" + puts + "\n\n", List.of("txn")).code()).isZero();

      EtcdProcess.Result refused = etcd.kv("", List.of("del", "--all"));
      assertThat(refused.code()).isOne();
      assertThat(refused.err()).containsPattern("120 keys: all that it has +960 B\n");
    }
  }
}
