package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RelistScheduleTest {
  private final RelistSchedule schedule = new RelistSchedule();

  private List<Boolean> due(Boolean... hasPods) {
    return Stream.of(hasPods).map(schedule::isDue).toList();
  }

  @Test
  void emptyNodeSkipsFourPeriods() {
    schedule.onRuntimeEmpty();
    assertThat(due(false, false, false, false, false, false))
        .containsExactly(false, false, false, false, true, true);
  }

  @Test
  void newPodResumesRelistingAtOnce() {
    schedule.onRuntimeEmpty();
    assertThat(due(false, true, false)).containsExactly(false, true, true);
  }
}
