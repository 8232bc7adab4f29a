package kontiki.kvstore.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import kontiki.kvstore.api.KeyRange;
import org.junit.jupiter.api.Test;

class KeyRangeTreeTest {
  private final KeyRangeTree<KeyRange> tree = new KeyRangeTree<>();

  @Test
  void findsWhatALinearSearchFinds() {
    Random random = new Random(1);
    Set<KeyRange> ranges = new HashSet<>();
    for (int step = 0; step < 5_000; step++) {
      int start = 1 + random.nextInt(40);
      ByteString end = random.nextInt(20) == 0 ? KeyRange.ZERO : key(start + 1 + random.nextInt(6));
      KeyRange range = new KeyRange(key(start), end);
      if (ranges.add(range)) {
        tree.add(range, range);
      } else {
        ranges.remove(range);
        tree.remove(range);
      }
      ByteString key = key(random.nextInt(50));
      assertThat(containing(key))
          .containsExactlyInAnyOrderElementsOf(
              ranges.stream().filter(each -> each.contains(key)).toList());
    }
  }

  /** An unbalanced tree would overflow the stack. */
  @Test
  void staysBalancedWhenRangesAreAddedInOrder() {
    for (int i = 0; i < 100_000; i++) {
      KeyRange range = KeyRange.prefix("p%06d/".formatted(i));
      tree.add(range, range);
    }
    assertThat(containing(ByteString.copyFromUtf8("p099998/x")))
        .containsExactly(KeyRange.prefix("p099998/"));
  }

  private List<KeyRange> containing(ByteString key) {
    List<KeyRange> found = new ArrayList<>();
    tree.forEachContaining(key, found::add);
    return found;
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(new byte[] {(byte) number});
  }
}
