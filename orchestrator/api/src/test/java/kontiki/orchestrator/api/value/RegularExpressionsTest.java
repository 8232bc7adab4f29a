package kontiki.orchestrator.api.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegularExpressionsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{1000}){1000}){1000}",
        "(a{100}){11}",
        "(?:a{0,100}b){11,}",
        "(a{100})(?i){11}",
        "(a{100}\\Q\\E){11}",
        "(a{100}[)]){11}",
        "(a{100}[]()]){11}",
        "(a{100}\\)){11}",
        "(a{100}[[:alpha:])]){11}",
        "(?P<name>a{100}){11}"
      })
  void rejectsNestedRepeatsAbove1000(String text) {
    assertThatThrownBy(() -> RegularExpressions.compile(text))
        .isInstanceOf(PatternSyntaxException.class)
        .hasMessageContaining("invalid repeat count");
  }

  @Test
  void rejectsLargeOrDeepExpressions() {
    for (String text :
        List.of(
            "a{1000}".repeat(21),
            "a?".repeat(3001),
            "\\pL".repeat(300),
            "(".repeat(201) + ")".repeat(201))) {
      assertThatThrownBy(() -> RegularExpressions.compile(text))
          .isInstanceOf(PatternSyntaxException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?i)\u1c80",
        "(?i:\\x{1C88})",
        "(?si)[\u0100-\uffff]",
        "(?i)[a-\\x{2000}]",
        "(?i)[]-中]",
        "(?i)[^]-中]",
        "(?i)\\Q\u1c81",
        "(?i)\\\u1c82"
      })
  void rejectsExpressionsThatHangRe2j(String text) {
    assertThatThrownBy(() -> RegularExpressions.compile(text))
        .hasMessageContaining("case-insensitively");
  }

  /** Tries every class of up to five parts. Its case-sensitive form tells what it contains. */
  @Test
  void rejectsEveryClassThatHangsRe2j() {
    List<String> parts = List.of("]", "-", "^", "a", "中", "\\", "\\d", "\\x{2000}", "[:word:]");
    List<String> bodies = List.of("");
    int rejected = 0;
    for (int length = 1; length <= 5; length++) {
      bodies = bodies.stream().flatMap(body -> parts.stream().map(body::concat)).toList();
      for (String body : bodies) {
        String text = "[" + body + "]";
        if (hasLetterThatHangs(text)) {
          assertThat(RegularExpressions.size("(?i)" + text)).as(text).isZero();
          rejected++;
        }
      }
    }
    assertThat(rejected).isGreaterThan(1000);
  }

  private static boolean hasLetterThatHangs(String characterClass) {
    try {
      return Pattern.matches(characterClass, "\u1c80") != characterClass.startsWith("[^")
          && Pattern.compile(characterClass).programSize() == Pattern.compile("[ac]").programSize();
    } catch (PatternSyntaxException invalid) {
      return false;
    }
  }

  @Test
  void acceptsOrdinaryExpressions() {
    assertThat(
            RegularExpressions.compile("^([a-z]{1,63}\\.){1,15}\\p{Greek}\\x{1000}{2}$")
                .matches("a.b.α\u1000\u1000"))
        .isTrue();
    assertThat(RegularExpressions.compile("(?i)/café[\\w-]{x}").matches("/CAFÉ-{x}")).isTrue();
    assertThat(RegularExpressions.compile("[\u0100-\uffff]").matches("\u1c80")).isTrue();
  }

  @Test
  void largestAcceptedExpressionsFitVirtualThreadStack() throws Exception {
    FutureTask<Boolean> matching =
        new FutureTask<>(() ->
            RegularExpressions.compile("a?".repeat(2999)).matches("")
                && RegularExpressions.compile("(".repeat(200) + "a" + ")*".repeat(200)).matches("a")
                && RegularExpressions.compile("(?:a?){0,900}").matches("a"));
    Thread.ofVirtual().start(matching);
    assertThat(matching.get()).isTrue();
  }

  @Test
  void estimateBoundsCompiledSizeOfRandomExpressions() {
    String[] parts = {
      "a",
      "(",
      ")",
      "(?:",
      "(?i)",
      "[",
      "]",
      "^",
      "-",
      "\\",
      "Q",
      "E",
      "\\Q",
      "\\E",
      "{30}",
      "{0,30}",
      "{9,}",
      "|",
      "*",
      "?",
      "[:word:]",
      "\\x",
      "\\pL",
      "\\d",
      "{",
      "}"
    };
    Random random = new Random(1);
    int compiled = 0;
    for (int i = 0; i < 60_000; i++) {
      String text =
          random
              .ints(1 + random.nextInt(12), 0, parts.length)
              .mapToObj(n -> parts[n])
              .collect(Collectors.joining());
      Pattern pattern;
      try {
        pattern = RegularExpressions.compile(text);
      } catch (PatternSyntaxException invalid) {
        continue;
      }
      assertThat((long) pattern.programSize())
          .as(text)
          .isLessThanOrEqualTo(2 * RegularExpressions.size(text) + 35);
      compiled++;
    }
    assertThat(compiled).isGreaterThan(5000);
  }
}
