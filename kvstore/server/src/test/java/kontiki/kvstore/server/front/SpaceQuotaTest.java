package kontiki.kvstore.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpaceQuotaTest {
  @Test
  void disarmedAlarmStaysOffUntilNextWrite() {
    assertThat(SpaceQuota.shouldRaiseAlarm(-1, 1, false)).isFalse();
    assertThat(SpaceQuota.shouldRaiseAlarm(-1, 1, true)).isTrue();
    assertThat(SpaceQuota.shouldRaiseAlarm(1, 1, true)).isFalse();
  }

  @Test
  void fullDiskAlwaysRaisesAlarm() {
    assertThat(SpaceQuota.shouldRaiseAlarm(1, 0, false)).isTrue();
  }
}
