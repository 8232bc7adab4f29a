package kontiki.orchestrator.client.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class ListItemSplitterTest {
  private final Random random = new Random(1);

  @Test
  void splitsAnyListRegardlessOfChunking() throws IOException {
    for (int i = 0; i < 500; i++) {
      JsonArray items = new JsonArray();
      random.ints(random.nextInt(5)).forEach(_ -> items.add(JsonObject.of(text(), value(0))));
      JsonObject metadata = JsonObject.of("continue", text());
      JsonObject list =
          i % 2 == 0
              ? JsonObject.of("metadata", metadata, "items", items)
              : JsonObject.of("items", items, "metadata", metadata);

      List<Object> found = new ArrayList<>();
      byte[] rest =
          ListItemSplitter.split(
              inChunks(i % 3 == 0 ? Json.writeIndented(list) : Json.write(list)),
              item -> found.add(Json.parse(item)));

      assertThat(found).as(list.toString()).containsExactlyElementsOf(items);
      assertThat(Json.parse(rest))
          .isEqualTo(JsonObject.of("metadata", metadata, "items", new JsonArray()));
    }
  }

  @Test
  void rejectsTruncatedList() {
    assertThatThrownBy(
            () -> ListItemSplitter.split(inChunks("{\"items\":[{},{".getBytes(UTF_8)), _ -> {}))
        .isInstanceOf(EOFException.class);
  }

  private String text() {
    return random
        .ints(random.nextInt(5), 0, 8)
        .mapToObj(n -> "{}[]\"\\,é".substring(n, n + 1))
        .collect(Collectors.joining());
  }

  private Object value(int depth) {
    return switch (random.nextInt(depth < 3 ? 3 : 1)) {
      case 0 -> text();
      case 1 -> JsonObject.of(text(), value(depth + 1));
      default -> JsonArray.of(value(depth + 1), value(depth + 1));
    };
  }

  private InputStream inChunks(byte[] bytes) {
    return new ByteArrayInputStream(bytes) {
      @Override
      public synchronized int read(byte[] into, int offset, int length) {
        return super.read(into, offset, Math.min(length, 1 + random.nextInt(30)));
      }
    };
  }
}
