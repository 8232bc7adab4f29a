package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.history.TransactionStep;
import org.junit.jupiter.api.Test;

class BankCheckerTest {
  private final List<HistoryEvent> events = new ArrayList<>();
  private int process;

  @Test
  void acceptsTransfersThatKeepTheTotal() {
    add(100, 100);
    balances("100", "100");
    add(-30, 30);
    balances("70", "130");
    assertThat(check()).isEqualTo(new CheckerVerdict.Valid("bank", "a total of 200 in 2 reads"));
  }

  @Test
  void rejectsPartialTransfer() {
    add(100, 100);
    add(-30, 30);
    balances("70", "100");
    assertThat(check()).isInstanceOf(CheckerVerdict.Invalid.class);
    assertThat(((CheckerVerdict.Invalid) check()).evidence())
        .singleElement()
        .asString()
        .startsWith("a total of 170, not 200: lines 5-6");
  }

  @Test
  void rejectsMissingAccount() {
    add(100, 100);
    balances("100", "");
    assertThat(check()).isInstanceOf(CheckerVerdict.Invalid.class);
  }

  @Test
  void isUndecidedWithoutDepositOrRead() {
    balances("", "");
    assertThat(check()).isInstanceOf(CheckerVerdict.Undecided.class);
    add(100, 100);
    assertThat(check())
        .as("the read preceded the deposit")
        .isInstanceOf(CheckerVerdict.Undecided.class);
  }

  private CheckerVerdict check() {
    return new BankChecker().check(new RunHistory(events));
  }

  private void add(long toA, long toB) {
    call(List.of(new TransactionStep.Add("a", toA), new TransactionStep.Add("b", toB)), List.of());
  }

  private void balances(String a, String b) {
    var found =
        Arrays.asList(a, b).stream()
            .map(text ->
                text.isEmpty() ? KeyObservation.ABSENT : new KeyObservation.Present(text, 2))
            .toList();
    call(List.of(new TransactionStep.Balance("a"), new TransactionStep.Balance("b")), found);
  }

  private void call(List<TransactionStep> steps, List<KeyObservation> found) {
    events.add(new HistoryEvent.Invoked(0, ++process, new ClientOperation.Transaction(steps)));
    events.add(new HistoryEvent.Returned(0, process, new OperationOutcome.Transacted(3, found)));
  }
}
