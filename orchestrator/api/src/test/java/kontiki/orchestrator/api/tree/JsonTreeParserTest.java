package kontiki.orchestrator.api.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JsonTreeParserTest {
  /** If the parser kept a key, the second document would get the same string. */
  @Test
  void keepsNoLongKeyOfAnEarlierDocument() {
    byte[] document = ("{\"" + "k".repeat(100_000) + "\": 1}").getBytes(UTF_8);
    String first = firstKey(document);
    assertThat(System.identityHashCode(firstKey(document)))
        .isNotEqualTo(System.identityHashCode(first));
  }

  private static String firstKey(byte[] document) {
    return ((JsonObject) JsonTreeParser.read(document, JsonLimits.REQUEST, null)).keyAt(0);
  }
}
