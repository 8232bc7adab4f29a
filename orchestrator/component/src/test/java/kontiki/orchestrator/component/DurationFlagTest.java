package kontiki.orchestrator.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationFlagTest {
  private final DurationFlag flag = new DurationFlag();

  @ParameterizedTest
  @CsvSource({"500ms,PT0.5S", "15s,PT15S", "5m0s,PT5M", "1h30m,PT1H30M", "0s,PT0S", ".5s,PT0.5S"})
  void parsesGoDurations(String text, Duration duration) {
    assertThat(flag.convert(text)).isEqualTo(duration);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "5 s", "s", "-5s", "5x", "5s5"})
  void rejectsInvalidDurations(String text) {
    assertThatThrownBy(() -> flag.convert(text)).hasMessageContaining("is not a valid duration");
  }

  @Test
  void acceptsHoursBeyondGoLimit() {
    assertThat(new DurationFlag().convert("8760000h")).isEqualTo(Duration.ofHours(8_760_000));
  }
}
