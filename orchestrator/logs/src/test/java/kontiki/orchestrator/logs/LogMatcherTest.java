package kontiki.orchestrator.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogMatcherTest {
  private static final List<String> PATTERN_PARTS =
      List.of(
          "a",
          "b",
          "ab",
          "B",
          "é",
          "中",
          "@",
          " ",
          "-",
          "]",
          "{",
          "}",
          ".",
          "\\.",
          "\\d",
          "\\b",
          "\\x61",
          "|",
          "|",
          "(",
          ")",
          "(?:",
          "(?P<n>",
          "(?i)",
          "(a|b)",
          "*",
          "+",
          "?",
          "{2}",
          "{0,1}",
          "{01}",
          "{,2}",
          "[ab]",
          "[^a]",
          "[]a]",
          "[a\\]]",
          "^",
          "$",
          "\\Qa.\\E",
          "[",
          "[[:alpha:]]",
          "[:",
          ":]",
          "\\pL",
          "\\W",
          "\\s",
          "\\x{4e2d}",
          "{1,}",
          "{0}",
          "(\\w?){70}",
          "\\z");
  private static final List<String> TEXT_PARTS =
      List.of(
          "a", "a", "b", "A", "B", "é", "É", "中", "@", "`", " ", ".", "1", "]", "{", "{01}", "\n",
          ":");

  private static String random(Random random, List<String> parts, int maxParts) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(maxParts + 1); i > 0; i--) {
      text.append(parts.get(random.nextInt(parts.size())));
    }
    return text.toString();
  }

  private static boolean hangsRe2j(String pattern) {
    Throwable refusal = catchThrowable(() -> RegularExpressions.compile(pattern));
    return refusal instanceof PatternSyntaxException invalid
        && invalid.getDescription().contains("case-insensitively");
  }

  @Test
  void agreesWithThePatternAloneAndNeverSkipsAMatchingLine() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < Integer.getInteger("patterns", 3000); i++) {
      String text = random(random, PATTERN_PARTS, 6);
      boolean fixed = random.nextInt(5) == 0;
      boolean ignoreCase = random.nextBoolean();
      if (!fixed && hangsRe2j((ignoreCase ? "(?i)" : "") + text)) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> LogMatcher.of(text, false, ignoreCase, List.of()));
        continue;
      }
      Pattern expected;
      try {
        expected =
            Pattern.compile(
                fixed ? Pattern.quote(text) : text,
                Pattern.MULTILINE | (ignoreCase ? Pattern.CASE_INSENSITIVE : 0));
      } catch (PatternSyntaxException invalid) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> LogMatcher.of(text, fixed, ignoreCase, List.of()));
        continue;
      }
      if (RegularExpressions.size(text) > 1000) {
        continue;
      }
      LogMatcher matcher = LogMatcher.of(text, fixed, ignoreCase, List.of());
      for (int j = 0; j < 10; j++) {
        String line = random(random, TEXT_PARTS, 24);
        boolean matches = expected.matcher(line).find();
        byte[] block = ("0123456789\n" + line + "\nabab abab abab").getBytes(UTF_8);
        int end = 11 + line.getBytes(UTF_8).length;
        int candidate = matcher.nextCandidate(block, 0, block.length);
        assertThat(matcher.matches(block, 11, end))
            .as("seed %d: /%s/ fixed=%s i=%s on '%s'", seed, text, fixed, ignoreCase, line)
            .isEqualTo(matches);
        assertThat(!matches || (candidate >= 0 && candidate <= end)).isTrue();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "timeout; [timeout]",
        "error|warn; [error, warn]",
        "^GET /api/\\w+ 5\\d\\d; [GET /api/]",
        "id=\\d+ (failed|aborted); [failed, aborted]",
        "colou?r; [colo]",
        "(optional)?x; [x]",
        "a|\\d+; []"
      })
  void derivesTheLongestRequiredLiterals(String pattern, String literals) {
    assertThat(
            RequiredLiterals.of(Objects.requireNonNull(PatternTree.parse(pattern)), false).anyOf())
        .hasToString(literals);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          level=error; {"level": "error"}; true
          level=error; {"level":"\\u0065rror"}; true
          level=error; {"level":"info","msg":"error"}; false
          level=error; {"level":"ERROR"}; false
          level=error; {"a":{"level":"error"}}; false
          level=error; {"a":[{"level":"error"}],"level":["error"]}; false
          level=error; level=error; false
          level=error; {"level" error; false
          log.level=error; {"log":{"a":1},"log.level":"error"}; true
          http.status=500; {"http":{"x":{},"status":500}}; true
          path=/a/b; {"path":"\\/a\\/b"}; true
          user=; {"user":""}; true
          """)
  void matchesFieldsOfJsonLines(String field, String line, boolean expected) {
    assertThat(LogMatcher.of("", false, false, List.of(field)).matches(line)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"\\d{4}; 123 中 456", "^[ab]c; xac", "[ab]c$; acx", "a.*b|c\\d+e; b a ce"})
  void thePrefilterRejectsLinesThatAlmostMatch(String pattern, String line) {
    byte[] text = line.getBytes(UTF_8);
    PatternTree.Group tree = Objects.requireNonNull(PatternTree.parse(pattern));
    assertThat(new PatternPrefilter(tree, false).mayMatch(text, 0, text.length)).isFalse();
  }

  @Test
  void searchesLinesWithInvalidUtf8() {
    byte[] line = {(byte) 0xff, 'o', 'k', '1', (byte) 0xc3};
    assertThat(LogMatcher.of("ok\\d", false, false, List.of()).matches(line, 0, 5)).isTrue();
  }

  @Test
  void rejectsPatternsThatAreTooLongOrTooLarge() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LogMatcher.of("a".repeat(1025), true, false, List.of()))
        .withMessage("the pattern has 1025 characters, but the limit is 1024");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LogMatcher.of("(abc){1000}", false, false, List.of()))
        .withMessageContaining("expression too large");
  }
}
