package kontiki.kvstore.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpaceQuotaTest {
  @Test
  void disarmedAlarmStaysOffUntilNextWrite() {
    assertThat(SpaceQuota.shouldRaiseAlarm(true, false, false)).isFalse();
    assertThat(SpaceQuota.shouldRaiseAlarm(true, false, true)).isTrue();
    assertThat(SpaceQuota.shouldRaiseAlarm(false, false, true)).isFalse();
  }

  @Test
  void fullDiskAlwaysRaisesAlarm() {
    assertThat(SpaceQuota.shouldRaiseAlarm(false, true, false)).isTrue();
  }
}
