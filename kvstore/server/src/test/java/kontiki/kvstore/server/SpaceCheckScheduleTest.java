package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceCheckScheduleTest {
  @ParameterizedTest
  @CsvSource({"0,false,3", "1,false,30", "0,true,30"})
  void onlyIdleMemberWithSpaceSkipsMeasurements(long writesPerTick, boolean low, int expected) {
    SpaceCheckSchedule schedule = new SpaceCheckSchedule();
    AtomicInteger measurements = new AtomicInteger();
    for (int tick = 0; tick < 30; tick++) {
      schedule.tick(tick * writesPerTick, low, measurements::incrementAndGet);
    }
    assertThat(measurements).hasValue(expected);
  }
}
