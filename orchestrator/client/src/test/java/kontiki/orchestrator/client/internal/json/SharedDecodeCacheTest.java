package kontiki.orchestrator.client.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SharedDecodeCacheTest {
  private final SharedDecodeCache<String> cache = new SharedDecodeCache<>();

  /** Overwrites its input, as the decoder of a watch does. */
  private static String text(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    Arrays.fill(bytes, (byte) 0);
    return text;
  }

  private String decode(String text) {
    return cache.decode(text.getBytes(UTF_8), SharedDecodeCacheTest::text);
  }

  @Test
  void decodesEqualBytesOnce() {
    // The outer call holds the entry, so a garbage collection cannot clear it in between.
    String[] inner = new String[1];
    String outer =
        cache.decode(
            "event".getBytes(UTF_8),
            _ -> {
              inner[0] = decode("event");
              return decode("event");
            });
    assertThat(outer).isEqualTo("event").isSameAs(inner[0]);
  }

  @Test
  void keepsDifferentBytesWithOneHashApart() {
    assertThat(Arrays.hashCode("Aa".getBytes(UTF_8)))
        .isEqualTo(Arrays.hashCode("BB".getBytes(UTF_8)));
    assertThat(decode("Aa")).isEqualTo("Aa");
    assertThat(decode("BB")).isEqualTo("BB");
  }

  @Test
  void doesNotCacheFailures() {
    assertThatThrownBy(() ->
            cache.decode(
                "event".getBytes(UTF_8),
                _ -> {
                  throw new IllegalStateException("malformed");
                }))
        .hasMessage("malformed");
    assertThat(decode("event")).isEqualTo("event");
  }
}
