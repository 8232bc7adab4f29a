package kontiki.bench.cost;

import com.google.protobuf.MessageOrBuilder;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Draws the options of cases from a seed. Not thread-safe. */
final class CaseDraws {
  private final SplittableRandom random;
  private final int count;

  /**
   * @param count how many cases to draw for each operation
   */
  CaseDraws(long seed, int count) {
    this.random = new SplittableRandom(seed);
    this.count = count;
  }

  /** Adds the drawn cases of an operation, {@code weight} times the usual number. */
  void addTo(List<CostCase> cases, int weight, Supplier<CostCase> draw) {
    Stream.generate(draw).limit((long) weight * count).forEach(cases::add);
  }

  boolean oneIn(int chances) {
    return random.nextInt(chances) == 0;
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Lists the fields that a request sets. Revisions are placeholders, so they have no value. */
  static String describe(MessageOrBuilder request) {
    var text = new StringBuilder();
    request
        .getAllFields()
        .forEach((field, value) -> {
          text.append(' ').append(field.getName());
          if (!(value instanceof Boolean) && !field.getName().endsWith("revision")) {
            text.append('=').append(value instanceof List<?> list ? list.getFirst() : value);
          }
        });
    return text.toString();
  }
}
