package kontiki.bench.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BenchWatchOrderCheckerTest {
  private final ApiRoundRecorder recorder = new ApiRoundRecorder();
  private final BenchWatchOrderChecker check = new BenchWatchOrderChecker(recorder, 2);

  @Test
  void acceptsEventsDeliveredOnceInOrder() {
    check.onMarker(0, 0, 0);
    check.onMarker(1, 0, 0);
    check.onMarker(0, 1, 0);
    assertThat(check.missing(new long[] {2, 1})).isZero();
    assertThat(check.missing(new long[] {3, 3})).isEqualTo(3);
    ApiRoundResult round = recorder.toResult(1, ProcessUsage.UNKNOWN);
    assertThat(round.operations()).isEqualTo(3);
    assertThat(round.errors()).isEmpty();
  }

  @Test
  void reportsLostAndRepeatedEvents() {
    check.onMarker(0, 0, 0);
    check.onMarker(0, 3, 0);
    check.onMarker(0, 3, 0);
    assertThat(recorder.toResult(1, ProcessUsage.UNKNOWN).errors())
        .containsEntry(BenchWatchOrderChecker.LOST, 2L)
        .containsEntry(BenchWatchOrderChecker.REPEATED, 1L);
  }
}
