package kontiki.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretValueRedactorTest {
  @ParameterizedTest
  @CsvSource({
    "hunter22 is not hunter22., [redacted] is not [redacted].",
    "line-one line-two!, [redacted] [redacted]!",
    "cut off in postgres://u:p, cut off in [redacted]",
    "hunter22-overlap!, [redacted]!",
    "postgres is down and true, postgres is down and true",
    "tokeneyJhbGciOiJSUzI1NiJ9.e30.c2ln expired, token[redacted] expired"
  })
  void replacesValuesButNotWordsThatResembleThem(String message, String expected) {
    Stream<String> values =
        Stream.of(
            "hunter22\n", "22-overlap", "line-one\r\n  line-two", "postgres://u:pw@db", "true", "");
    assertThat(SecretValueRedactor.redact(message, values)).isEqualTo(expected);
  }
}
