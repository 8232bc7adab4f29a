package kontiki.orchestrator.client.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentDocumentsTest {
  private final RecentDocuments recent = new RecentDocuments();

  private StringBuilder decode(String json) {
    return recent.get(json.getBytes(UTF_8), StringBuilder.class, () -> new StringBuilder(json));
  }

  @Test
  void decodesEqualDocumentOncePerType() {
    assertThat(decode("{}")).isSameAs(decode("{}"));
    assertThat(recent.get("{}".getBytes(UTF_8), Long.class, () -> 7L)).isEqualTo(7);
  }

  @Test
  void neverReturnsTheValueOfAnotherDocument() {
    for (int i = 0; i < 5000; i++) {
      assertThat(decode("[" + i + "]")).hasToString("[" + i + "]");
    }
  }

  @Test
  void doesNotRetainLargeDocument() {
    String large = "1".repeat(RecentDocuments.MAX_DOCUMENT_BYTES + 1);
    assertThat(decode(large)).isNotSameAs(decode(large));
  }
}
