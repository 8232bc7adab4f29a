package kontiki.chaos.history;

import java.util.ArrayList;

/**
 * Converts transactions to and from flat history lines. The fields of each step and each read
 * result are suffixed with its index.
 */
final class TransactionCodec {

  /** No transaction written by this program has more steps. */
  private static final int MAX_STEPS = 128;

  private TransactionCodec() {}

  static void print(HistoryLine line, Operation.Transaction transaction) {
    line.with("do", "transaction").with("steps", (long) transaction.steps().size());
    int n = 0;
    for (var step : transaction.steps()) {
      switch (step) {
        case Step.Read read -> line.with("step" + n, "read").with("key" + n, read.key());
        case Step.Append append ->
            line.with("step" + n, "append")
                .with("key" + n, append.key())
                .with("element" + n, append.element());
        case Step.Balance balance ->
            line.with("step" + n, "balance").with("key" + n, balance.key());
        case Step.Add add ->
            line.with("step" + n, "add")
                .with("key" + n, add.key())
                .with("amount" + n, add.amount());
      }
      n++;
    }
  }

  static Operation.Transaction operation(HistoryLine line) {
    var steps = new ArrayList<Step>();
    int count = count(line, "steps");
    for (int n = 0; n < count; n++) {
      String key = line.text("key" + n);
      steps.add(
          switch (line.text("step" + n)) {
            case "read" -> new Step.Read(key);
            case "append" -> new Step.Append(key, line.text("element" + n));
            case "balance" -> new Step.Balance(key);
            case "add" -> new Step.Add(key, line.number("amount" + n));
            case String name -> throw new IllegalArgumentException("unknown step \"" + name + "\"");
          });
    }
    return new Operation.Transaction(steps);
  }

  static void print(HistoryLine line, Outcome.Transacted transacted) {
    line.with("got", "transacted")
        .with("revision", transacted.revision())
        .with("reads", (long) transacted.found().size());
    int n = 0;
    for (var found : transacted.found()) {
      if (found instanceof Observation.Present present) {
        line.with("value" + n, present.value()).with("mod" + n, present.modRevision());
      }
      n++;
    }
  }

  static Outcome.Transacted outcome(HistoryLine line) {
    var found = new ArrayList<Observation>();
    int count = count(line, "reads");
    for (int n = 0; n < count; n++) {
      found.add(
          line.has("value" + n)
              ? new Observation.Present(line.text("value" + n), line.number("mod" + n))
              : Observation.ABSENT);
    }
    return new Outcome.Transacted(line.number("revision"), found);
  }

  private static int count(HistoryLine line, String name) {
    long count = line.number(name);
    if (count < 0 || count > MAX_STEPS) {
      throw new IllegalArgumentException(
          "\"" + name + "\" must be between 0 and " + MAX_STEPS + ", not " + count);
    }
    return (int) count;
  }
}
