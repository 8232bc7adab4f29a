package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.chaos.checker.TransactionDependencyGraph.Reason;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.TransactionStep;

/**
 * Analyzes the lists that list-append transactions read. Elements are unique, so a list reveals its
 * writers and their order. Reports anomalies in the lists themselves and builds a {@link
 * TransactionDependencyGraph} for the rest.
 */
final class ListAppendAnalysis {

  /** An observation that no transaction order explains, with its evidence as output lines. */
  record Anomaly(String name, List<String> evidence) {}

  private record Element(String key, String element) {}

  /** The transaction, and the index of its step, that appended an element. */
  private record Writer(int transaction, int index) {}

  /** One read of a whole list. */
  private record ListRead(int transaction, String key, List<String> list) {}

  /** The length of a key's list before the transaction. */
  private record InitialSize(int transaction, String key, int size) {}

  private final List<HistoryCall> calls;
  private final Map<Element, Writer> writers = new HashMap<>();
  private final Map<String, List<Element>> appended = new TreeMap<>();
  private final List<ListRead> reads = new ArrayList<>();
  private final List<InitialSize> initialSizes = new ArrayList<>();
  private final Map<String, ListRead> longest = new TreeMap<>();
  private final List<Anomaly> anomalies = new ArrayList<>();

  /**
   * Analyzes the calls.
   *
   * @param calls transactions that consist of reads and appends
   * @throws IllegalArgumentException if an element is appended twice, or a response lacks the list
   *     for a read
   */
  ListAppendAnalysis(List<HistoryCall> calls) {
    this.calls = calls;
    for (int i = 0; i < calls.size(); i++) {
      var steps = steps(calls.get(i));
      for (int index = 0; index < steps.size(); index++) {
        if (steps.get(index) instanceof TransactionStep.Append append) {
          var element = new Element(append.key(), append.element());
          appended.computeIfAbsent(append.key(), _ -> new ArrayList<>()).add(element);
          if (writers.put(element, new Writer(i, index)) != null) {
            throw new IllegalArgumentException("appended by two transactions: " + element);
          }
        }
      }
    }
    for (int i = 0; i < calls.size(); i++) {
      if (calls.get(i).outcome() instanceof OperationOutcome.Transacted transacted) {
        collectReads(i, transacted.found());
      }
    }
    reads.forEach(this::checkElements);
    reads.forEach(
        read -> longest.merge(read.key, read, (a, b) -> a.list.size() >= b.list.size() ? a : b));
    reads.forEach(this::checkPrefix);
    if (anomalies.isEmpty()) {
      checkLostUpdates();
    }
  }

  static List<TransactionStep> steps(HistoryCall call) {
    return call.operation() instanceof ClientOperation.Transaction transaction
        ? transaction.steps()
        : List.of();
  }

  /** Returns the first anomaly in the lists themselves. */
  Optional<Anomaly> anomaly() {
    return anomalies.stream().findFirst();
  }

  /** Collects a transaction's reads and checks that each is consistent with its earlier steps. */
  private void collectReads(int transaction, List<KeyObservation> found) {
    var own = new HashMap<String, List<String>>();
    var before = new HashMap<String, List<String>>();
    int next = 0;
    for (var step : steps(calls.get(transaction))) {
      var ownAppends = own.computeIfAbsent(step.key(), _ -> new ArrayList<>());
      switch (step) {
        case TransactionStep.Append append -> ownAppends.add(append.element());
        case TransactionStep.Balance _, TransactionStep.Add _ ->
            throw new IllegalArgumentException(
                "a transaction mixes list and account steps: " + step);
        case TransactionStep.Read read -> {
          if (next == found.size()) {
            throw new IllegalArgumentException(
                "line " + (calls.get(transaction).returned() + 1) + ": a read has no result");
          }
          var list = list(found.get(next++));
          reads.add(new ListRead(transaction, read.key(), list));
          int size = Math.max(0, list.size() - ownAppends.size());
          var rest = list.subList(0, size);
          boolean agrees =
              list.subList(size, list.size()).equals(ownAppends)
                  && before.getOrDefault(read.key(), rest).equals(rest)
                  && rest.stream().noneMatch(e -> isBy(transaction, new Element(read.key(), e)));
          if (!agrees) {
            report("internal", calls.get(transaction), "contradicts its own steps in " + list);
          } else if (before.put(read.key(), rest) == null) {
            initialSizes.add(new InitialSize(transaction, read.key(), size));
          }
        }
      }
    }
  }

  private static List<String> list(KeyObservation observation) {
    return switch (observation) {
      case KeyObservation.Absent _ -> List.of();
      case KeyObservation.Present present -> List.of(present.value().split(" "));
    };
  }

  private boolean isBy(int transaction, Element element) {
    var writer = writers.get(element);
    return writer != null && writer.transaction == transaction;
  }

  private void checkElements(ListRead read) {
    var reader = calls.get(read.transaction);
    var seen = new HashSet<String>();
    Writer previous = null;
    for (String text : read.list) {
      var element = new Element(read.key, text);
      var writer = writers.get(element);
      if (writer == null) {
        report(
            "garbage read", reader, "saw " + describe(element) + ", which no transaction appended");
        return;
      }
      var by = calls.get(writer.transaction);
      if (by.outcome() instanceof OperationOutcome.Failed) {
        report("G1a aborted read", reader, "saw " + describe(element) + " of", by);
      }
      if (!seen.add(text)) {
        report("duplicate element", reader, "saw twice " + describe(element) + " of", by);
      }
      if (previous != null
          && previous.transaction == writer.transaction
          && previous.index > writer.index) {
        report("incompatible order", reader, "saw in the wrong order the elements of", by);
      }
      previous = writer;
    }
    if (previous != null && previous.transaction != read.transaction) {
      checkIntermediateRead(read, previous);
    }
  }

  private void checkIntermediateRead(ListRead read, Writer last) {
    var by = calls.get(last.transaction);
    var steps = steps(by);
    for (var later : steps.subList(last.index + 1, steps.size())) {
      if (later instanceof TransactionStep.Append append && append.key().equals(read.key)) {
        String what = "saw " + read.key + " before " + append.element() + " in the middle of";
        report("G1b intermediate read", calls.get(read.transaction), what, by);
        return;
      }
    }
  }

  private void checkPrefix(ListRead read) {
    var longestList = longest(read.key);
    if (!longestList.subList(0, read.list.size()).equals(read.list)) {
      var other = calls.get(Objects.requireNonNull(longest.get(read.key)).transaction);
      report(
          "incompatible order",
          calls.get(read.transaction),
          "saw " + read.key + " in an order other than",
          other);
    }
  }

  private List<String> longest(String key) {
    var read = longest.get(key);
    return read == null ? List.of() : read.list;
  }

  /**
   * Finds two transactions that read the same list and both appended to it, so one missed the
   * other's write.
   */
  private void checkLostUpdates() {
    record Version(String key, int size) {}
    var updates = new HashMap<Version, InitialSize>();
    for (var before : initialSizes) {
      boolean appends =
          steps(calls.get(before.transaction)).stream()
              .anyMatch(s -> s instanceof TransactionStep.Append && s.key().equals(before.key));
      if (appends) {
        var other = updates.putIfAbsent(new Version(before.key, before.size), before);
        if (other != null) {
          String what = "appended to the same state of " + before.key + " as";
          report("lost update", calls.get(other.transaction), what, calls.get(before.transaction));
        }
      }
    }
  }

  /**
   * Builds the dependencies among acknowledged transactions and indeterminate ones whose effects
   * were observed. The others can be assumed not to have happened. The check is complete: if the
   * lists have no anomaly and the graph has no cycle, its order explains every response.
   */
  TransactionDependencyGraph graph() {
    var happened = new HashSet<Integer>();
    for (int i = 0; i < calls.size(); i++) {
      if (calls.get(i).outcome() instanceof OperationOutcome.Transacted) {
        happened.add(i);
      }
    }
    longest
        .values()
        .forEach(
            read -> read.list.forEach(text -> happened.add(writer(new Element(read.key, text)))));
    var graph = new TransactionDependencyGraph(calls);
    var unseen = new HashMap<String, List<Element>>();
    appended.forEach((key, elements) -> {
      var seen = new HashSet<>(longest(key));
      var others =
          elements.stream()
              .filter(e -> !seen.contains(e.element) && happened.contains(writer(e)))
              .toList();
      unseen.put(key, others);
      addWriteEdges(graph, key, others);
    });
    initialSizes.forEach(
        before -> addReadEdges(graph, before, unseen.getOrDefault(before.key, List.of())));
    return graph;
  }

  private int writer(Element element) {
    return Objects.requireNonNull(writers.get(element)).transaction;
  }

  private void addWriteEdges(TransactionDependencyGraph graph, String key, List<Element> unseen) {
    int last = -1;
    for (String text : longest(key)) {
      var element = new Element(key, text);
      if (last >= 0) {
        graph.add(last, writer(element), Reason.WRITE_WRITE, describe(element));
      }
      last = writer(element);
    }
    for (var element : unseen) {
      if (last >= 0) {
        graph.add(last, writer(element), Reason.WRITE_WRITE, describe(element));
      }
    }
  }

  private void addReadEdges(
      TransactionDependencyGraph graph, InitialSize before, List<Element> unseen) {
    var order = longest(before.key);
    if (before.size > 0) {
      var last = new Element(before.key, order.get(before.size - 1));
      graph.add(writer(last), before.transaction, Reason.WRITE_READ, describe(last));
    }
    var missed =
        before.size < order.size()
            ? List.of(new Element(before.key, order.get(before.size)))
            : unseen;
    for (var element : missed) {
      graph.add(before.transaction, writer(element), Reason.READ_WRITE, describe(element));
    }
  }

  private static String describe(Element element) {
    return element.element + " in " + element.key;
  }

  private void report(String name, HistoryCall call, String what) {
    anomalies.add(new Anomaly(name, List.of(SerializabilityChecker.describe(call), "  " + what)));
  }

  private void report(String name, HistoryCall call, String what, HistoryCall other) {
    anomalies.add(
        new Anomaly(
            name,
            List.of(
                SerializabilityChecker.describe(call),
                "  " + what,
                SerializabilityChecker.describe(other))));
  }
}
