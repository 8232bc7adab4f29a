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
import kontiki.chaos.checker.CheckerVerdict;

/**
 * A part of the history that a checker's evidence cites by line or revision, with the surrounding
 * calls on the same keys.
 */
final class AnomalyContext {
  /** The number of anomalies drawn per checker. The checker's evidence gives the total. */
  static final int MAX_PER_CHECKER = 3;

  /** The number of calls shown before, within and after an anomaly. */
  static final int MAX_CALLS_AROUND = 8;

  static final int MAX_CALLS_WITHIN = 40;

  private static final int MAX_CITED = 12;
  private static final int MAX_EVIDENCE = 50;

  /** Cited calls that are further apart than this belong to separate anomalies. */
  private static final long MAX_GAP_NANOS = 1_000_000_000;

  private static final long CONTEXT_NANOS = 250_000_000;
  private static final Pattern LINES = Pattern.compile("\\blines? (\\d{1,12})(?:-(\\d{1,12}))?");
  private static final Pattern REVISION = Pattern.compile("\\brevision[ =](\\d{1,18})");

  private final List<RecordedCall> cited = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();
  private final Deque<RecordedCall> before = new ArrayDeque<>();
  private final List<RecordedCall> within = new ArrayList<>();
  private final List<RecordedCall> after = new ArrayList<>();
  private long fromNanos = Long.MAX_VALUE;
  private long toNanos;

  private AnomalyContext() {}

  /** Returns the anomalies of one verdict in time order; empty if its evidence cites no call. */
  static List<AnomalyContext> of(Path history, CheckerVerdict.Invalid verdict) throws IOException {
    var calls = citedCalls(history, verdict.evidence());
    calls.sort(Comparator.comparingLong(RecordedCall::beginNanos));
    var anomalies = new ArrayList<AnomalyContext>();
    for (var call : calls) {
      boolean isNear =
          !anomalies.isEmpty()
              && anomalies.getLast().cited.size() < MAX_CITED
              && call.beginNanos() - anomalies.getLast().toNanos < MAX_GAP_NANOS;
      if (!isNear) {
        if (anomalies.size() == MAX_PER_CHECKER) {
          break;
        }
        anomalies.add(new AnomalyContext());
      }
      anomalies.getLast().addCited(call);
    }
    if (!anomalies.isEmpty()) {
      forEachCall(history, call -> anomalies.forEach(anomaly -> anomaly.offer(call)));
    }
    return anomalies;
  }

  private static List<RecordedCall> citedCalls(Path history, List<String> evidence)
      throws IOException {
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
          boolean isCited =
              lines.contains(call.invocation().number())
                  || lines.contains(call.completion().number())
                  || revisions.contains(call.completion().number("revision"));
          if (isCited && calls.size() < MAX_PER_CHECKER * MAX_EVIDENCE) {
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

  private void addCited(RecordedCall call) {
    cited.add(call);
    keys.addAll(call.keys());
    fromNanos = Math.min(fromNanos, call.beginNanos());
    boolean hasResponse = call.status() != RecordedCall.Status.UNKNOWN;
    toNanos = Math.max(toNanos, hasResponse ? call.endNanos() : call.beginNanos());
  }

  private void offer(RecordedCall call) {
    boolean isUnrelated =
        cited.contains(call)
            || (!keys.isEmpty() && Collections.disjoint(keys, call.keys()))
            || call.endNanos() < fromNanos - CONTEXT_NANOS
            || call.beginNanos() > toNanos + CONTEXT_NANOS;
    if (isUnrelated) {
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

  boolean isCited(RecordedCall call) {
    return cited.contains(call);
  }

  /** Returns the keys of the cited calls; empty if the workload's operations have no keys. */
  List<String> keys() {
    return keys.stream().sorted().toList();
  }

  /** Returns the cited and surrounding calls in invocation order. */
  List<RecordedCall> calls() {
    return Stream.of(before, cited, within, after)
        .flatMap(Collection::stream)
        .sorted(Comparator.comparingLong(call -> call.invocation().number()))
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
