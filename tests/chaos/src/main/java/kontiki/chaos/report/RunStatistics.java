package kontiki.chaos.report;

import java.io.IOException;
import java.nio.file.Path;

/** The summary statistics of a history, computed in one pass over its file. */
final class RunStatistics {
  final ChaosCallTimeline timeline = new ChaosCallTimeline();
  final FaultTimeline faults = new FaultTimeline();

  /** The time of the last call or fault event. */
  long endNanos;

  String seed = "";

  /** The wall-clock time at the start of the history; 0 if not recorded. */
  long epochMillis;

  private RunStatistics() {}

  /** Throws IllegalArgumentException with the line number if a line is not a JSON object. */
  static RunStatistics of(Path history) throws IOException {
    var all = new RunStatistics();
    var calls = new RecordedCall.Pairing(all.timeline::add);
    RecordedLine.forEach(
        history,
        line -> {
          calls.accept(line);
          all.accept(line);
        });
    calls.finish();
    all.faults.finish(all.endNanos);
    return all;
  }

  private void accept(RecordedLine line) {
    faults.accept(line);
    switch (line.type()) {
      case "started" -> {
        seed = line.text("seed");
        long clock = line.number("epochMillis");
        epochMillis = clock == 0 ? 0 : clock - line.nanos() / 1_000_000;
      }
      case "invoke", "ok", "fail", "info", "fault" -> endNanos = Math.max(endNanos, line.nanos());
      default -> {}
    }
  }
}
