package kontiki.orchestrator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UsageSeriesTest {
  @Test
  void showsGapsAndIgnoresThemInStatistics() {
    assertThat(new UsageSeries(Arrays.asList(null, 0L, 40L, null, 70L)).cells(Long::toString))
        .containsExactly("·▁▅·█", "0", "37", "70");
    assertThat(new UsageSeries(Arrays.asList(null, null)).cells(Long::toString))
        .containsOnly("<unknown>");
    assertThat(new UsageSeries(List.of(0L)).cells(Long::toString))
        .containsExactly("▁", "0", "0", "0");
  }

  @Test
  void keepsAShortPeakOfAFullHour() {
    List<@Nullable Long> samples = new ArrayList<>(Collections.nCopies(120, 0L));
    samples.set(119, 1200L);
    assertThat(new UsageSeries(samples).cells(Long::toString))
        .containsExactly("▁".repeat(19) + "█", "0", "10", "1200");
  }
}
