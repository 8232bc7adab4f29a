package kontiki.orchestrator.api.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class JsonSyntaxTest {
  private static final byte[] DOCUMENT =
      "{\"a\":[1,-20,0,true,false,null,{},[]],\"b\":{\"c\":\"x\\n\\\"\\u003c\\\\\"}}"
          .getBytes(UTF_8);

  @Test
  void agreesWithTheParserOnEveryTruncationAndChangedByte() {
    for (int at = 0; at < DOCUMENT.length; at++) {
      assertAgrees(Arrays.copyOf(DOCUMENT, at));
      for (int value = 0; value < 256; value++) {
        byte[] changed = DOCUMENT.clone();
        changed[at] = (byte) value;
        assertAgrees(changed);
      }
    }
  }

  @Test
  void agreesWithTheParserOnTheNestingDepth() {
    int limit = JsonLimits.TRUSTED.depth();
    for (int depth = limit - 2; depth <= limit + 1; depth++) {
      assertAgrees(("{\"a\":" + "[".repeat(depth) + "]".repeat(depth) + "}").getBytes(UTF_8));
    }
  }

  private static void assertAgrees(byte[] document) {
    var checked =
        catchThrowableOfType(
            TreeSyntaxException.class, () -> JsonSyntax.checkObject(document, JsonLimits.TRUSTED));
    var parsed =
        catchThrowableOfType(
            TreeSyntaxException.class, () -> Json.parseObject(document, JsonLimits.TRUSTED));
    assertThat(checked == null).as(new String(document, UTF_8)).isEqualTo(parsed == null);
  }
}
