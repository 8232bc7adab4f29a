package kontiki.bench.cost;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DimensionTest {
  private static List<String> names(Dimension dimension, long seed, int draws) {
    return dimension.cases(seed, draws).stream().map(CostCase::name).toList();
  }

  /** Returns the words of all cases whose name has the prefix. */
  private static List<String> words(Dimension dimension, String prefix) {
    return names(dimension, 1, 50).stream()
        .filter(name -> name.startsWith(prefix))
        .flatMap(name -> Stream.of(name.split("[ =:]")))
        .distinct()
        .toList();
  }

  private static List<String> options(List<FieldDescriptor> fields) {
    var notOptions = Set.of("key", "range_end", "value", "start_revision", "watch_id");
    return fields.stream()
        .map(FieldDescriptor::getName)
        .filter(name -> !notOptions.contains(name))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void theSeedDeterminesTheCases(Dimension dimension) {
    assertThat(names(dimension, 1, 2))
        .isEqualTo(names(dimension, 1, 2))
        .isNotEqualTo(names(dimension, 2, 2))
        .doesNotHaveDuplicates();
    assertThat(dimension.cases(1, 2)).extracting(CostCase::effect).isSorted();
  }

  @Test
  void drawsEveryOptionOfTheProtocol() {
    assertThat(words(Dimension.KEYS, "range "))
        .containsAll(options(RangeRequest.getDescriptor().getFields()))
        .contains("key", "group", "all", "ASCEND", "DESCEND", "VERSION", "CREATE", "MOD", "VALUE");
    assertThat(words(Dimension.KEYS, "put"))
        .containsAll(options(PutRequest.getDescriptor().getFields()));
    assertThat(words(Dimension.KEYS, "txn"))
        .contains(
            "VERSION", "CREATE", "MOD", "VALUE", "LEASE", "EQUAL", "GREATER", "LESS", "NOT_EQUAL");
    assertThat(words(Dimension.WATCHERS, "watch deliver"))
        .containsAll(options(WatchCreateRequest.getDescriptor().getFields()))
        .contains("key", "range", "prefix", "one-stream", "many-streams", "NOPUT", "NODELETE");
  }

  @Test
  void drawsNoOptionsThatEtcdRejects() {
    assertThat(words(Dimension.KEYS, "range-stream"))
        .contains("limit")
        .noneMatch(word -> word.matches("(sort|min|max)_.*"));
    assertThat(names(Dimension.KEYS, 1, 50))
        .noneMatch(name -> name.contains("lease=") && name.contains("ignore_lease"));
  }
}
