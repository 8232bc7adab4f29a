package kontiki.node.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RoutingRequestAttributesTest {
  private static RoutingRequestAttributes of(String host, String target) {
    return RoutingRequestAttributes.of(false, "GET", host, target, name -> Optional.empty());
  }

  @Test
  void parsesRequestLine() {
    assertThat(of("[::1]:80", "/").host()).isEqualTo("[::1]");
    assertThat(of("A.example.", "/").host()).isEqualTo("a.example");
    assertThat(of("a", "http://other.example/x?y").path()).isEqualTo("/x");
    assertThat(of("a", "http://other.example").path()).isEqualTo("/");
    assertThat(of("a", "/%C3%BC%2Fb%").path()).isEqualTo("/ü%2Fb%");
    assertThat(of("a", "/?x&y=1&y=2").parameter("y")).contains("1");
    assertThat(of("a", "/?x&y=1").parameter("x")).contains("");
    assertThat(of("a", "/?x&y=1").parameter("z")).isEmpty();
  }

  /** Any text can be parsed, and a path without a dot segment never escapes its first segment. */
  @Test
  void detectsEveryPathTraversal() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    String[] pieces = {
      "/", ".", "..", "%2e", "%2E", "%2f", "%5c", "\\", "a", "%", "%2", "?", "ü", "//"
    };
    for (int round = 0; round < 20_000; round++) {
      StringBuilder text = new StringBuilder("/public/");
      for (int i = random.nextInt(8); i > 0; i--) {
        text.append(pieces[random.nextInt(pieces.length)]);
      }
      RoutingRequestAttributes head = of("a", text.toString());
      if (!head.hasDotSegment()) {
        String sent = text.toString().split("\\?", -1)[0].replaceAll("%(?![0-9a-fA-F]{2})", "%25");
        String resolved = URLDecoder.decode(sent.replace("+", "%2B"), StandardCharsets.UTF_8);
        assertThat(resolved.replace('\\', '/').split("/", -1))
            .as("seed %d: %s", seed, text)
            .doesNotContain("..", ".");
      }
    }
  }
}
