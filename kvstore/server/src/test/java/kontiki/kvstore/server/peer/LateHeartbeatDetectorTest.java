package kontiki.kvstore.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class LateHeartbeatDetectorTest {
  @Test
  void countsGapOverTwoIntervalsAsLate() {
    LongAdder late = new LongAdder();
    LateHeartbeatDetector pace = new LateHeartbeatDetector(10, late);
    long begin = Long.MAX_VALUE - 15;
    for (long now : new long[] {0, 10, 30, 31}) {
      pace.recordSend(begin + now);
    }
    assertThat(late.sum()).isZero();
    pace.recordSend(begin + 52);
    pace.recordSend(begin + 53);
    assertThat(late.sum()).isEqualTo(1);
  }
}
