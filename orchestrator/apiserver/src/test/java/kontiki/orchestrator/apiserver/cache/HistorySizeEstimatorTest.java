package kontiki.orchestrator.apiserver.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HistorySizeEstimatorTest {
  private final HistorySizeEstimator history = new HistorySizeEstimator(100);

  @Test
  void interpolatesBetweenSamples() {
    history.add(10, -1_000);
    history.add(20, 0);
    history.add(1_020, 200);

    assertThat(history.bytesAfter(1)).isEqualTo(1_200);
    assertThat(history.bytesAfter(15)).isEqualTo(700);
    assertThat(history.bytesAfter(520)).isEqualTo(100);
    assertThat(history.bytesAfter(2_000)).isZero();
  }

  @Test
  void keepsTheTotalAndRecentDetailWhenItDropsSamples() {
    for (long revision = 0; revision <= 100_000; revision++) {
      history.add(revision, revision * 10);
    }
    history.add(100_001, 2_000_000);

    assertThat(history.bytesAfter(0)).isEqualTo(2_000_000);
    assertThat(history.bytesAfter(99_000)).isEqualTo(1_010_000);
  }
}
