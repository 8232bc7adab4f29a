package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeapMonitorTest {
  @Test
  void allowsHalfAsMuchGarbageAsLiveData() {
    long mb = 1 << 20;
    assertThat(HeapMonitor.shouldCollect(64 * mb, 0)).isFalse();
    assertThat(HeapMonitor.shouldCollect(65 * mb, 0)).isTrue();
    assertThat(HeapMonitor.shouldCollect(750 * mb, 500 * mb)).isFalse();
    assertThat(HeapMonitor.shouldCollect(751 * mb, 500 * mb)).isTrue();
  }

  @Test
  void adviceDependsOnWhatStartedTheProcess() {
    assertThat(HeapMonitor.advice(Map.of(), 700)).contains("KONTIKI_JVM_OPTIONS=-Xmx700m");
    assertThat(
            HeapMonitor.advice(Map.of("KONTIKI_JVM_COMMAND", "kontiki up --jvm-options node"), 700))
        .contains("'kontiki up --jvm-options node=-Xmx700m'");
  }

  @Test
  void warnsOnceUntilHeapRecovers() {
    HeapMonitor watch = new HeapMonitor();
    assertThat(watch.warning(80, 100)).isEmpty();
    assertThat(watch.warning(90L << 20, 100L << 20))
        .get()
        .asString()
        .contains("used=90MB limit=100MB");
    assertThat(watch.warning(95, 100)).isEmpty();
    assertThat(watch.warning(80, 100)).isEmpty();
    assertThat(watch.warning(90, 100)).isEmpty();
    assertThat(watch.warning(50, 100)).isEmpty();
    assertThat(watch.warning(90, 100)).isPresent();
  }

  @Test
  void collectsOnlySmallGrowingHeapsPeriodically() {
    assertThat(
            LongStream.rangeClosed(1, 300)
                .filter(poll -> HeapMonitor.isScheduled(poll, 30 << 20, 28 << 20)))
        .containsExactly(20L, 120L, 240L);
    assertThat(
            LongStream.rangeClosed(1, 300)
                .filter(poll -> HeapMonitor.isScheduled(poll, 300 << 20, 0)))
        .containsExactly(20L);
    assertThat(HeapMonitor.isScheduled(120, 30 << 20, 29 << 20)).isFalse();
  }
}
