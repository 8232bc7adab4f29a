package kontiki.bench.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestPacerTest {
  @Test
  void rateIsSharedByAllClients() {
    assertThat(RequestPacer.of(1000, 4).intervalNanos()).isEqualTo(4_000_000);
    assertThat(RequestPacer.of(0, 4).isUnlimited()).isTrue();
  }

  @Test
  void firstSlotsAreSpreadOverOneInterval() {
    var pace = new RequestPacer(100);
    assertThat(pace.firstSlot(1000, 0, 4)).isEqualTo(1000);
    assertThat(pace.firstSlot(1000, 3, 4)).isEqualTo(1075);
  }

  @Test
  void onTimeClientGetsNextSlotAndLateClientSkipsMissedSlots() {
    var pace = new RequestPacer(100);
    assertThat(pace.nextSlot(1000, 1010)).isEqualTo(1100);
    assertThat(pace.nextSlot(1000, 1100)).isEqualTo(1100);
    assertThat(pace.nextSlot(1000, 1101)).isEqualTo(1200);
    assertThat(pace.nextSlot(1000, 1350)).isEqualTo(1400);
  }
}
