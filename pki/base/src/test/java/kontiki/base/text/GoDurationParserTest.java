package kontiki.base.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoDurationParserTest {
  @ParameterizedTest
  @CsvSource({
    "0,0",
    "+0,0",
    ".5s,500000000",
    "1.s,1000000000",
    "1µs,1000",
    "1μs,1000",
    "1us,1000",
    "+3ns,3",
    "1h1m1ms,3660001000000",
    "9223372036854775807ns,9223372036854775807"
  })
  void accepts(String text, long nanos) {
    assertThat(GoDurationParser.parseNanos(text)).isEqualTo(nanos);
    assertThat(GoDurationParser.parseUnsigned(text).toNanos()).isEqualTo(nanos);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "+",
        "5",
        "s",
        ".s",
        "1.2.3s",
        "1d",
        "1s5",
        "x1s",
        "1sx1s",
        "1 s",
        "1mss",
        "2562048h"
      })
  void rejects(String text) {
    assertThat(GoDurationParser.parseNanos(text)).isNull();
    assertThatIllegalArgumentException().isThrownBy(() -> GoDurationParser.parseUnsigned(text));
  }
}
