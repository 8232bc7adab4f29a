package kontiki.orchestrator.api.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class JsonOutsideArraysTest {
  private final Random random = new Random(1);

  private String text() {
    return random
        .ints(random.nextInt(6), 0, 8)
        .mapToObj(i -> "[]\"\\{},é".substring(i, i + 1))
        .collect(Collectors.joining());
  }

  @Test
  void fieldsAfterAnyArrayAreRead() {
    for (int i = 0; i < 5000; i++) {
      String after = text();
      List<Object> items = List.of(text(), List.of(text()), JsonObject.of(text(), List.of(1)));
      JsonObject document = JsonObject.of("a", JsonObject.of("items", items, "after", after));

      assertThat(Json.parseObjectOutsideArrays(Json.write(document)))
          .isEqualTo(JsonObject.of("a", JsonObject.of("items", List.of(), "after", after)));
    }
  }
}
