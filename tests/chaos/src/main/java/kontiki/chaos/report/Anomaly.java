package kontiki.chaos.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.chaos.checker.Verdict;

/**
 * A part of the history that a checker's evidence cites by line or revision, with the surrounding
 * calls on the same keys.
 */
final class Anomaly {
  /** The number of anomalies drawn per checker. The checker's evidence gives the total. */
  static final int MAX_PLACES = 3;

  /** The number of calls shown before, within and after an anomaly. */
  static final int MAX_CALLS_AROUND = 8;

  static final int MAX_CALLS_WITHIN = 40;

  private static final int MAX_NAMED = 12;
  private static final int MAX_EVIDENCE = 50;

  /** Cited calls that are further apart than this belong to separate anomalies. */
  private static final long APART_NANOS = 1_000_000_000;

  private static final long AROUND_NANOS = 250_000_000;
  private static final Pattern LINES = Pattern.compile("\\blines? (\\d{1,12})(?:-(\\d{1,12}))?");
  private static final Pattern REVISION = Pattern.compile("\\brevision[ =](\\d{1,18})");

  private final List<RecordedCall> named = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();
  private final Deque<RecordedCall> before = new ArrayDeque<>();
  private final List<RecordedCall> within = new ArrayList<>();
  private final List<RecordedCall> after = new ArrayList<>();
  private long fromNanos = Long.MAX_VALUE;
  private long toNanos;

  private Anomaly() {}

  /** Returns the anomalies of one verdict in time order; empty if its evidence cites no call. */
  static List<Anomaly> of(Path history, Verdict.Invalid verdict) throws IOException {
    var calls = named(history, verdict.evidence());
    calls.sort(Comparator.comparingLong(RecordedCall::beginNanos));
    var places = new ArrayList<Anomaly>();
    for (var call : calls) {
      boolean isNear =
          !places.isEmpty()
              && places.getLast().named.size() < MAX_NAMED
              && call.beginNanos() - places.getLast().toNanos < APART_NANOS;
      if (!isNear) {
        if (places.size() == MAX_PLACES) {
          break;
        }
        places.add(new Anomaly());
      }
      places.getLast().name(call);
    }
    if (!places.isEmpty()) {
      forEachCall(history, call -> places.forEach(place -> place.offer(call)));
    }
    return places;
  }

  private static List<RecordedCall> named(Path history, List<String> evidence) throws IOException {
    var lines = new HashSet<Long>();
    var revisions = new HashSet<Long>();
    for (String text : evidence.subList(0, Math.min(evidence.size(), MAX_EVIDENCE))) {
      var line = LINES.matcher(text);
      if (line.find()) {
        do {
          lines.add(Long.valueOf(line.group(1)));
          if (line.group(2) != null) {
            lines.add(Long.valueOf(line.group(2)));
          }
        } while (line.find());
      } else {
        REVISION.matcher(text).results().forEach(r -> revisions.add(Long.valueOf(r.group(1))));
      }
    }
    var calls = new ArrayList<RecordedCall>();
    forEachCall(
        history,
        call -> {
          boolean isNamed =
              lines.contains(call.asked().number())
                  || lines.contains(call.answered().number())
                  || revisions.contains(call.answered().number("revision"));
          if (isNamed && calls.size() < MAX_PLACES * MAX_EVIDENCE) {
            calls.add(call);
          }
        });
    return calls;
  }

  private static void forEachCall(Path history, Consumer<RecordedCall> reader) throws IOException {
    var calls = new RecordedCall.Pairing(reader);
    RecordedLine.forEach(history, calls::accept);
    calls.finish();
  }

  private void name(RecordedCall call) {
    named.add(call);
    keys.addAll(call.keys());
    fromNanos = Math.min(fromNanos, call.beginNanos());
    boolean isAnswered = call.ending() != RecordedCall.Ending.UNKNOWN;
    toNanos = Math.max(toNanos, isAnswered ? call.endNanos() : call.beginNanos());
  }

  private void offer(RecordedCall call) {
    boolean isElsewhere =
        named.contains(call)
            || (!keys.isEmpty() && Collections.disjoint(keys, call.keys()))
            || call.endNanos() < fromNanos - AROUND_NANOS
            || call.beginNanos() > toNanos + AROUND_NANOS;
    if (isElsewhere) {
      return;
    }
    if (call.endNanos() < fromNanos) {
      before.add(call);
      if (before.size() > MAX_CALLS_AROUND) {
        before.remove();
      }
    } else if (call.beginNanos() > toNanos) {
      if (after.size() < MAX_CALLS_AROUND) {
        after.add(call);
      }
    } else if (within.size() < MAX_CALLS_WITHIN) {
      within.add(call);
    }
  }

  boolean isNamed(RecordedCall call) {
    return named.contains(call);
  }

  /** Returns the keys of the cited calls; empty if the workload's operations have no keys. */
  List<String> keys() {
    return keys.stream().sorted().toList();
  }

  /** Returns the cited and surrounding calls in invocation order. */
  List<RecordedCall> calls() {
    return Stream.of(before, named, within, after)
        .flatMap(Collection::stream)
        .sorted(Comparator.comparingLong(call -> call.asked().number()))
        .collect(Collectors.toList());
  }

  /** Returns the time at which the first cited call was invoked. */
  long fromNanos() {
    return fromNanos;
  }

  /** Returns the time at which the last cited call returned. */
  long toNanos() {
    return toNanos;
  }
}
