package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import org.junit.jupiter.api.Test;

class MinimumWorkCheckerTest {
  private static CheckerVerdict verdict(int acknowledged, int failed) {
    List<HistoryEvent> events = new ArrayList<>();
    for (int process = 0; process < acknowledged + failed; process++) {
      events.add(new HistoryEvent.Invoked(0, process, new ClientOperation.Put("k", "v" + process)));
      OperationOutcome outcome =
          process < acknowledged
              ? new OperationOutcome.Written(2 + process)
              : new OperationOutcome.Unknown("no answer");
      events.add(new HistoryEvent.Returned(0, process, outcome));
    }
    return new MinimumWorkChecker().check(new RunHistory(events));
  }

  @Test
  void isValidWithEnoughAcknowledgedCalls() {
    int enough = MinimumWorkChecker.MIN_ACKNOWLEDGED;
    assertThat(verdict(enough, 0)).isInstanceOf(CheckerVerdict.Valid.class);
    assertThat(verdict(enough, enough * (100 / MinimumWorkChecker.MIN_PERCENT - 1)))
        .isEqualTo(new CheckerVerdict.Valid("work", "50 of 500 calls acknowledged"));
  }

  @Test
  void isUndecidedWithTooFewAcknowledgedCalls() {
    assertThat(verdict(0, 0)).isInstanceOf(CheckerVerdict.Undecided.class);
    assertThat(verdict(MinimumWorkChecker.MIN_ACKNOWLEDGED - 1, 0))
        .isInstanceOf(CheckerVerdict.Undecided.class);
    CheckerVerdict tooMany = verdict(MinimumWorkChecker.MIN_ACKNOWLEDGED, 451);
    assertThat(tooMany).isInstanceOf(CheckerVerdict.Undecided.class);
    assertThat(tooMany.summary()).startsWith("only 50 of 501 calls acknowledged");
  }
}
