package kontiki.chaos.kubernetes;

import java.util.List;
import java.util.stream.Stream;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.kubernetes.checker.ApiObjectChecker;
import kontiki.chaos.kubernetes.checker.ApiWatchChecker;
import kontiki.chaos.kubernetes.checker.ConvergenceChecker;
import kontiki.chaos.kubernetes.checker.LeaseHolderChecker;
import kontiki.chaos.kubernetes.checker.PodConnectivityChecker;
import kontiki.chaos.kubernetes.checker.PodUniquenessChecker;
import kontiki.chaos.kubernetes.checker.RecoveryChecker;

/** Selects the checkers for a run against a full cluster. */
public final class ClusterCheckers {
  private ClusterCheckers() {}

  /** Returns whether a history was recorded against a full cluster rather than only a store. */
  public static boolean appliesTo(RunHistory history) {
    return history.events().stream()
        .anyMatch(event ->
            event instanceof HistoryEvent.Invoked(_, _, ClientOperation.Api(ApiStep.Settle _)));
  }

  /**
   * Returns one checker per guarantee, except for Service availability if nodes were killed or
   * resources used up.
   */
  public static List<HistoryChecker> checkers(RunHistory history) {
    boolean nodesDied =
        history.events().stream()
            .anyMatch(event ->
                event instanceof HistoryEvent.Faulted(_, String fault)
                    && fault.startsWith(FaultKind.KILL_NODE.flag()));
    boolean usedUpResources = RecoveryChecker.appliesTo(history);
    return Stream.of(
            new ApiObjectChecker(),
            new ApiWatchChecker(),
            new LeaseHolderChecker(LeaderElectionWorkload.RENEW_DEADLINE),
            new PodUniquenessChecker(),
            new ConvergenceChecker(),
            PodConnectivityChecker.SERVICE,
            PodConnectivityChecker.DNS,
            new RecoveryChecker())
        .filter(
            checker -> !(nodesDied || usedUpResources) || checker != PodConnectivityChecker.SERVICE)
        .filter(checker -> usedUpResources || !(checker instanceof RecoveryChecker))
        .toList();
  }
}
