package kontiki.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.report.RecordedCall.Status;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares histogram and bucket results with exact counts. */
class RunStatisticsTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir Path directory;

  @Test
  void percentilesMatchSortedLatencies() {
    var random = RandomGeneratorFactory.of("L64X128MixRandom").create(5);
    long[] times =
        random.doubles(10_000, 11, 23).mapToLong(each -> (long) Math.exp(each)).toArray();
    var latencies = new ChaosCallTimeline.Bucket();
    Arrays.stream(times).forEach(latencies::addAcknowledged);
    Arrays.sort(times);
    for (double percent : new double[] {0.01, 1, 50, 99, 99.9}) {
      long exact = times[(int) Math.ceil(times.length * percent / 100) - 1];
      assertThat(latencies.percentile(percent))
          .as("p%s", percent)
          .isGreaterThanOrEqualTo(exact)
          .isCloseTo(exact, Percentage.withPercentage(7));
    }
    assertThat(latencies.percentile(100)).isEqualTo(times[times.length - 1]);
  }

  @Test
  void longRunWidensBucketsWithoutLosingCalls() {
    var timeline = new ChaosCallTimeline();
    for (int second = 0; second < 86_400; second++) {
      timeline.add(call("kind" + second % 20, second * SECOND, Status.ACKNOWLEDGED));
      timeline.add(call("kind0", second * SECOND, Status.FAILED));
    }
    assertThat(timeline.bucketSeconds()).isEqualTo(256);
    assertThat(timeline.kinds())
        .hasSize(ChaosCallTimeline.MAX_KINDS)
        .containsKey(ChaosCallTimeline.OTHER);
    assertThat(timeline.calls()).isEqualTo(2 * 86_400);
    long drawn = 0;
    for (var kind : timeline.kinds().values()) {
      assertThat(kind.buckets.size()).isLessThanOrEqualTo(ChaosCallTimeline.MAX_BUCKETS);
      drawn += kind.buckets.stream().mapToLong(b -> b.acknowledged() + b.notAcknowledged).sum();
    }
    assertThat(drawn).isEqualTo(2 * 86_400);
  }

  private static RecordedCall call(String kind, long nanos, Status ending) {
    var line =
        new RecordedLine(1, Map.of("do", kind, "process", "1", "nanos", Long.toString(nanos)));
    return new RecordedCall(line, line, nanos + 1_000_000, ending);
  }

  @Test
  void outageIsTimeWithRequestsButNoAcknowledgement() throws IOException {
    Path history = directory.resolve("history.jsonl");
    Files.write(
        history,
        List.of(
            line(0.1, "invoke\",\"process\":\"1"),
            line(0.2, "ok\",\"process\":\"1"),
            line(1.0, "fault\",\"fault\":\"pause m1"),
            line(1.1, "invoke\",\"process\":\"2"),
            line(1.5, "fail\",\"process\":\"2"),
            line(2.0, "fault\",\"fault\":\"resume m1"),
            line(2.1, "invoke\",\"process\":\"3"),
            line(2.7, "ok\",\"process\":\"3"),
            // The clients are idle for a minute.
            line(60, "invoke\",\"process\":\"4"),
            line(61, "info\",\"process\":\"4")));
    var faults = RunStatistics.of(history).faults;
    assertThat(faults.longestOutageNanos() / 1e9).isCloseTo(2.5, within(0.001));
    assertThat(faults.longestOutageStart() / 1e9).isCloseTo(0.2, within(0.001));
    assertThat(faults.windows())
        .singleElement()
        .satisfies(pause -> {
          assertThat(pause.endNanos).isEqualTo(2 * SECOND);
          assertThat(pause.outageNanos / 1e9).isCloseTo(1.7, within(0.001));
        });
  }

  private static String line(double second, String type) {
    return "{\"nanos\":" + (long) (second * SECOND) + ",\"type\":\"" + type + "\"}";
  }

  @Test
  void verdictFileRoundTrips() throws IOException {
    List<CheckerVerdict> verdicts =
        List.of(
            new CheckerVerdict.Valid("a", "5 calls"),
            new CheckerVerdict.Undecided("b", "too \"long\""),
            new CheckerVerdict.Invalid("c", "lost", List.of("line 1\nand more", "")));
    Path file = directory.resolve("verdicts.jsonl");
    VerdictFile.write(file, verdicts);
    assertThat(VerdictFile.read(file)).isEqualTo(verdicts);
  }
}
