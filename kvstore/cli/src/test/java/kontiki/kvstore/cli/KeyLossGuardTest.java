package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import org.junit.jupiter.api.Test;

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
}
