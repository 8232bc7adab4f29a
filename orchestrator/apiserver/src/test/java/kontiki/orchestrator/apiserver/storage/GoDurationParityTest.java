package kontiki.orchestrator.apiserver.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import kontiki.orchestrator.api.value.GoDuration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd and Kubernetes share no module, so each has a duration parser. They must agree. */
class GoDurationParityTest {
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
  void bothAccept(String text, long nanos) {
    assertThat(GoDuration.parse(text)).isEqualTo(nanos);
    assertThat(kontiki.kvstore.api.internal.GoDuration.parse(text).toNanos()).isEqualTo(nanos);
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
  void bothReject(String text) {
    assertThat(GoDuration.parse(text)).isNull();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kontiki.kvstore.api.internal.GoDuration.parse(text));
  }
}
