package kontiki.chaos.kubernetes;

import java.util.List;
import java.util.stream.Stream;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Operation;
import kontiki.chaos.kubernetes.checker.Answers;
import kontiki.chaos.kubernetes.checker.ApiObjects;
import kontiki.chaos.kubernetes.checker.ApiWatches;
import kontiki.chaos.kubernetes.checker.Convergence;
import kontiki.chaos.kubernetes.checker.LeaseHolders;
import kontiki.chaos.kubernetes.checker.PodNames;

/** Selects the checkers for a run against a full cluster. */
public final class ClusterPromises {
  private ClusterPromises() {}

  /** Returns whether a history was recorded against a full cluster rather than only a store. */
  public static boolean areOf(History history) {
    return history.events().stream()
        .anyMatch(event -> event instanceof Event.Invoked(_, _, Operation.Api(ApiStep.Settle _)));
  }

  /**
   * Returns one checker per guarantee. Service availability is not checked if nodes were killed.
   */
  public static List<Checker> checkers(History history) {
    boolean nodesDied =
        history.events().stream()
            .anyMatch(event ->
                event instanceof Event.Faulted(_, String fault)
                    && fault.startsWith(FaultKind.KILL_NODE.flag()));
    return Stream.of(
            new ApiObjects(),
            new ApiWatches(),
            new LeaseHolders(Electors.RENEW_DEADLINE),
            new PodNames(),
            new Convergence(),
            Answers.OF_SERVICES,
            Answers.OF_NAMES)
        .filter(checker -> !nodesDied || checker != Answers.OF_SERVICES)
        .toList();
  }
}
