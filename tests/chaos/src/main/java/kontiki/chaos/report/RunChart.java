package kontiki.chaos.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import kontiki.chaos.report.Timeline.Bucket;

/**
 * Draws the timeline of a run: fault labels, the throughput of each operation kind, and below it
 * their latencies. Faults are shaded across all panels.
 */
final class RunChart {
  private static final int WIDTH = 960;
  private static final int LEFT = 58;
  private static final int RIGHT = WIDTH - 24;

  /** With more faults only a few labels would fit, which would be misleading. */
  private static final int MAX_NAMES = 40;

  private static final int NAME_ROWS = 4;
  private static final int NAME_HEIGHT = 14;
  private static final double NAME_CHARACTER = 6.2;
  private static final int TOP = NAME_ROWS * NAME_HEIGHT + 4;
  private static final int TITLE = 28;
  private static final int RATE_HEIGHT = 130;
  private static final int LATENCY_HEIGHT = 90;
  private static final int AXIS = 24;
  private static final double LEAST_PART = 0.25;
  private static final int DASH = 3;
  private static final int MAX_TICKS = 12;
  private static final int[] TICK_SECONDS = {
    1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400
  };

  private final Html html;
  private final Measurements run;
  private final List<Long> anomalies;
  private final double seconds;
  private final int bottom;

  /**
   * @param anomalies the times at which checkers found anomalies
   */
  RunChart(Html html, Measurements run, List<Long> anomalies) {
    this.html = html;
    this.run = run;
    this.anomalies = anomalies;
    this.seconds = Math.max(1, run.endNanos / 1e9);
    int panels = run.timeline.kinds().size() * (TITLE + LATENCY_HEIGHT);
    this.bottom = TOP + TITLE + RATE_HEIGHT + panels;
  }

  void draw() throws IOException {
    html.open(
        "svg",
        "viewBox",
        "0 0 " + WIDTH + " " + (bottom + AXIS),
        "role",
        "img",
        "aria-label",
        "rates and latencies over time, with the faults");
    shades();
    names();
    timeAxis();
    for (long anomaly : anomalies) {
      String x = number(x(anomaly / 1e9));
      html.empty("line", "class", "anomalous", "x1", x, "x2", x, "y1", TOP, "y2", bottom);
    }
    int top = TOP + TITLE;
    rates(top);
    top += RATE_HEIGHT;
    int kind = 0;
    var decades = new Decades(run.timeline);
    for (var entry : run.timeline.kinds().entrySet()) {
      top += TITLE;
      title(entry.getKey() + ": latency", top);
      latencies(entry.getValue(), kind++, top, decades);
      top += LATENCY_HEIGHT;
    }
    html.close();
  }

  private double x(double atSeconds) {
    return LEFT + (RIGHT - LEFT) * Math.clamp(atSeconds / seconds, 0, 1);
  }

  private static String number(double value) {
    return Units.format("%.1f", value);
  }

  /** Draws a shaded band for each fault, with its name as a tooltip. */
  private void shades() throws IOException {
    for (var fault : run.faults.windows()) {
      double from = x(fault.beginNanos / 1e9);
      double width = Math.max(1, x(fault.endNanos / 1e9) - from);
      html.open("g", "class", "fault");
      html.element(
          "title",
          fault.name + ", " + Units.at(fault.beginNanos, 1) + " to " + Units.at(fault.endNanos, 1));
      html.empty(
          "rect", "x", number(from), "y", TOP, "width", number(width), "height", bottom - TOP);
      html.close();
    }
  }

  /** Draws each fault's name at its start, in the nearest row that has space. */
  private void names() throws IOException {
    if (run.faults.count() > MAX_NAMES) {
      html.element("text", run.faults.count() + " faults, listed below", "x", LEFT, "y", TOP - 8);
      return;
    }
    double[] taken = new double[NAME_ROWS];
    for (var fault : run.faults.windows()) {
      double from = x(fault.beginNanos / 1e9);
      double length = fault.name.length() * NAME_CHARACTER;
      double textAt = Math.min(from, RIGHT - length);
      for (int row = 0; row < NAME_ROWS; row++) {
        if (taken[row] <= textAt) {
          taken[row] = textAt + length + 8;
          int y = TOP - 6 - row * NAME_HEIGHT;
          html.element("text", fault.name, "class", "fault", "x", number(textAt), "y", y);
          break;
        }
      }
    }
  }

  private void timeAxis() throws IOException {
    int step = TICK_SECONDS[TICK_SECONDS.length - 1];
    for (int i = TICK_SECONDS.length - 1; i >= 0 && seconds / TICK_SECONDS[i] <= MAX_TICKS; i--) {
      step = TICK_SECONDS[i];
    }
    for (int at = 0; at <= seconds; at += step) {
      String x = number(x(at));
      html.empty("line", "class", "grid", "x1", x, "x2", x, "y1", TOP, "y2", bottom);
      String label =
          step < 60
              ? at + " s"
              : Units.format("%d:%02d", at / (step < 3600 ? 60 : 3600), step < 3600 ? at % 60 : 0);
      html.element("text", label, "x", x, "y", bottom + 16, "text-anchor", "middle");
    }
  }

  private void title(String text, int top) throws IOException {
    html.element("text", text, "class", "title", "x", LEFT, "y", top - 6);
  }

  private void level(double y, String label) throws IOException {
    html.empty("line", "class", "grid", "x1", LEFT, "x2", RIGHT, "y1", number(y), "y2", number(y));
    html.element("text", label, "x", LEFT - 6, "y", number(y + 4), "text-anchor", "end");
  }

  private void rates(int top) throws IOException {
    title("calls per second", top);
    var refused = new ArrayList<Bucket>();
    double most = 1;
    for (var kind : run.timeline.kinds().values()) {
      for (int i = 0; i < kind.buckets.size(); i++) {
        if (refused.size() <= i) {
          refused.add(new Bucket());
        }
        refused.get(i).notAcknowledged += kind.buckets.get(i).notAcknowledged;
        most = Math.max(most, kind.buckets.get(i).acknowledged.total() / length(i));
        most = Math.max(most, refused.get(i).notAcknowledged / length(i));
      }
    }
    double scale = roundUp(most);
    int end = top + RATE_HEIGHT;
    for (int part = 0; part <= 4; part++) {
      String label = scale < 4 && part % 4 != 0 ? "" : Units.count(Math.round(scale * part / 4));
      level(end - part * RATE_HEIGHT / 4.0, label);
    }
    int color = 0;
    for (var kind : run.timeline.kinds().values()) {
      line(
          kind.buckets,
          "k" + color++,
          (bucket, index) ->
              end - RATE_HEIGHT * bucket.acknowledged.total() / length(index) / scale);
    }
    line(
        refused,
        "refused",
        (bucket, index) ->
            bucket.notAcknowledged == 0
                ? Double.NaN
                : end - RATE_HEIGHT * bucket.notAcknowledged / length(index) / scale);
  }

  /**
   * Rounds up to 1, 2, 4, 6 or 8 times a power of ten, so that the axis divides well into quarters.
   */
  private static double roundUp(double value) {
    double power = Math.pow(10, Math.floor(Math.log10(value)));
    for (double step : new double[] {1, 2, 4, 6, 8}) {
      if (value <= step * power) {
        return step * power;
      }
    }
    return 10 * power;
  }

  private void latencies(Timeline.Kind kind, int color, int top, Decades decades)
      throws IOException {
    int end = top + LATENCY_HEIGHT;
    for (int power = decades.first; power <= decades.last; power++) {
      boolean hasLabel = (power - decades.first) % (decades.last - decades.first > 5 ? 2 : 1) == 0;
      level(
          end - LATENCY_HEIGHT * decades.part(Math.pow(10, power)),
          hasLabel ? Decades.label(power) : "");
    }
    List<ToDoubleFunction<Latencies>> measures =
        List.of(Latencies::maxNanos, each -> each.percentile(99), each -> each.percentile(50));
    String[] names = {"max", "p99", "p50"};
    for (int i = 0; i < names.length; i++) {
      var measure = measures.get(i);
      line(
          kind.buckets,
          "k" + color + " " + names[i],
          (bucket, _) ->
              bucket.acknowledged.total() == 0
                  ? Double.NaN
                  : end
                      - LATENCY_HEIGHT * decades.part(measure.applyAsDouble(bucket.acknowledged)));
    }
  }

  /** Returns the seconds that a bucket covers. The last bucket is usually partial. */
  private double length(int bucket) {
    long whole = run.timeline.bucketSeconds();
    return Math.clamp(seconds - bucket * whole, LEAST_PART * whole, whole);
  }

  /**
   * Returns whether the last bucket is too short to give a meaningful rate, in which case it is not
   * drawn.
   */
  private boolean isPiece(int bucket) {
    long whole = run.timeline.bucketSeconds();
    return bucket > 0 && seconds - bucket * whole < LEAST_PART * whole;
  }

  /** Computes the y coordinate of a bucket's point, or NaN if it has none. */
  private interface Height {
    double of(Bucket bucket, int index);
  }

  private void line(List<Bucket> buckets, String style, Height height) throws IOException {
    var path = new StringBuilder();
    boolean isDrawing = false;
    for (int i = 0; i < buckets.size(); i++) {
      double y = height.of(buckets.get(i), i);
      if (Double.isNaN(y) || isPiece(i)) {
        isDrawing = false;
        continue;
      }
      double x = x(i * run.timeline.bucketSeconds() + length(i) / 2);
      // Start each line with a short dash, so that an isolated point is visible.
      path.append(isDrawing ? "L" : "M").append(number(isDrawing ? x : x - DASH));
      path.append(' ').append(number(y)).append(isDrawing ? "" : "h" + DASH);
      isDrawing = true;
    }
    if (!path.isEmpty()) {
      html.empty("path", "class", style, "d", path);
    }
  }

  /** The powers of ten, in nanoseconds, that bound all latencies of a run. */
  private static final class Decades {
    final int first;
    final int last;

    Decades(Timeline timeline) {
      double least = Double.MAX_VALUE;
      double most = 1_000_000;
      for (var kind : timeline.kinds().values()) {
        for (var bucket : kind.buckets) {
          if (bucket.acknowledged.total() > 0) {
            least = Math.min(least, bucket.acknowledged.percentile(50));
            most = Math.max(most, bucket.acknowledged.maxNanos());
          }
        }
      }
      last = (int) Math.ceil(Math.log10(most));
      first = Math.clamp((int) Math.floor(Math.log10(Math.max(1, least))), 3, last - 1);
    }

    /** Returns the position of a latency on the scale, from 0 to 1. */
    double part(double nanos) {
      return Math.clamp((Math.log10(Math.max(1, nanos)) - first) / (last - first), 0, 1);
    }

    static String label(int power) {
      String[] units = {"ns", "µs", "ms", "s"};
      int unit = Math.min(3, power / 3);
      return Units.format("%.0f %s", Math.pow(10, power - 3 * unit), units[unit]);
    }
  }
}
