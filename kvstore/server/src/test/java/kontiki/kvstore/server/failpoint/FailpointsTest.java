package kontiki.kvstore.server.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailpointsTest {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));

  @Test
  void evaluatesTermsInSequence() {
    FailpointTerms terms = FailpointTerms.parse("2*off -> 1*return(\"no disk\")->panic");
    for (int i = 0; i < 2; i++) {
      assertThatCode(() -> terms.execute(Failpoint.BEFORE_FLUSH)).doesNotThrowAnyException();
    }
    assertThatThrownBy(() -> terms.execute(Failpoint.BEFORE_FLUSH))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("beforeFlush: no disk");
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> terms.execute(Failpoint.BEFORE_FLUSH))
          .isInstanceOf(AssertionError.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "kill", "nowhere=kill", "beforeFlush=explode", "beforeFlush=sleep(long)"})
  void rejectsInvalidSyntax(String text) {
    assertThatThrownBy(() -> Failpoints.arm(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void documentedTableMatchesFailpoints() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/development/failpoints.md"));
    for (Failpoint point : Failpoint.values()) {
      assertThat(page).contains("| `" + point.label() + "` | " + point.description() + " |");
    }
  }
}
