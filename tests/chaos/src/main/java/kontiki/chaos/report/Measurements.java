package kontiki.chaos.report;

import java.io.IOException;
import java.nio.file.Path;

/** The summary statistics of a history, computed in one pass over its file. */
final class Measurements {
  final Timeline timeline = new Timeline();
  final Faults faults = new Faults();

  /** The time of the last call or fault event. */
  long endNanos;

  String seed = "";

  /** The wall-clock time at the start of the history; 0 if not recorded. */
  long epochMillis;

  private Measurements() {}

  /**
   * @throws IllegalArgumentException if a line is not a JSON object, with its line number
   */
  static Measurements of(Path history) throws IOException {
    var all = new Measurements();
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
