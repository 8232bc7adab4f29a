package kontiki.chaos.history;

import java.util.ArrayList;

/**
 * Converts transactions to and from flat history lines. The fields of each step and each read
 * result are suffixed with its index.
 */
final class HistoryTransactionCodec {

  /** No transaction written by this program has more steps. */
  private static final int MAX_STEPS = 128;

  private HistoryTransactionCodec() {}

  static void print(HistoryLine line, ClientOperation.Transaction transaction) {
    line.with("do", "transaction").with("steps", (long) transaction.steps().size());
    int n = 0;
    for (var step : transaction.steps()) {
      switch (step) {
        case TransactionStep.Read read -> line.with("step" + n, "read").with("key" + n, read.key());
        case TransactionStep.Append append ->
            line.with("step" + n, "append")
                .with("key" + n, append.key())
                .with("element" + n, append.element());
        case TransactionStep.Balance balance ->
            line.with("step" + n, "balance").with("key" + n, balance.key());
        case TransactionStep.Add add ->
            line.with("step" + n, "add")
                .with("key" + n, add.key())
                .with("amount" + n, add.amount());
      }
      n++;
    }
  }

  static ClientOperation.Transaction operation(HistoryLine line) {
    var steps = new ArrayList<TransactionStep>();
    int count = count(line, "steps");
    for (int n = 0; n < count; n++) {
      String key = line.text("key" + n);
      steps.add(
          switch (line.text("step" + n)) {
            case "read" -> new TransactionStep.Read(key);
            case "append" -> new TransactionStep.Append(key, line.text("element" + n));
            case "balance" -> new TransactionStep.Balance(key);
            case "add" -> new TransactionStep.Add(key, line.number("amount" + n));
            case String name -> throw new IllegalArgumentException("unknown step \"" + name + "\"");
          });
    }
    return new ClientOperation.Transaction(steps);
  }

  static void print(HistoryLine line, OperationOutcome.Transacted transacted) {
    line.with("got", "transacted")
        .with("revision", transacted.revision())
        .with("reads", (long) transacted.found().size());
    int n = 0;
    for (var found : transacted.found()) {
      if (found instanceof KeyObservation.Present present) {
        line.with("value" + n, present.value()).with("mod" + n, present.modRevision());
      }
      n++;
    }
  }

  static OperationOutcome.Transacted outcome(HistoryLine line) {
    var found = new ArrayList<KeyObservation>();
    int count = count(line, "reads");
    for (int n = 0; n < count; n++) {
      found.add(
          line.has("value" + n)
              ? new KeyObservation.Present(line.text("value" + n), line.number("mod" + n))
              : KeyObservation.ABSENT);
    }
    return new OperationOutcome.Transacted(line.number("revision"), found);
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
