package kontiki.chaos.kubernetes.checker;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.OperationOutcome;
import org.junit.jupiter.api.Test;

/** Tests the checkers for pods, workloads, Services and watches with injected violations. */
class WorkloadCheckersTest {

  private static HistoryEvent ran(String pod, String uid, long from, long until) {
    return new HistoryEvent.PodRan(until, pod, uid, from);
  }

  @Test
  void acceptsSuccessivePodsWithSameName() {
    new HistoryBuilder()
        .add(ran("db-0", "u1", 10, 20))
        .add(ran("db-0", "u1", 12, 19))
        .add(ran("db-1", "u2", 15, 40))
        .add(ran("db-0", "u3", 20, 30))
        .isValidFor(new PodUniquenessChecker());
  }

  @Test
  void detectsOverlappingPodsWithSameName() {
    new HistoryBuilder()
        .add(ran("db-0", "u3", 19, 30))
        .add(ran("db-0", "u1", 10, 20))
        .isInvalidFor(new PodUniquenessChecker(), "db-0 ran as u1");
    // A short run in between must not hide the overlap with the long one.
    new HistoryBuilder()
        .add(ran("db-0", "u1", 10, 50))
        .add(ran("db-0", "u1", 11, 12))
        .add(ran("db-0", "u3", 30, 40))
        .isInvalidFor(new PodUniquenessChecker(), "and as u3");
  }

  @Test
  void isUndecidedWithoutRecreatedPods() {
    new HistoryBuilder().add(ran("db-0", "u1", 10, 20)).isUndecidedFor(new PodUniquenessChecker());
  }

  @Test
  void workloadMustReachDesiredPodCount() {
    var wants = new ApiStep.Settle("deployments/web", 3);
    new HistoryBuilder()
        .call(wants, HistoryBuilder.read("3", 0))
        .isValidFor(new ConvergenceChecker());
    new HistoryBuilder()
        .call(wants, new OperationOutcome.Failed("its pods are []"))
        .isInvalidFor(new ConvergenceChecker(), "wants 3: ");
    new HistoryBuilder()
        .call(wants, HistoryBuilder.read("2", 0))
        .isInvalidFor(new ConvergenceChecker(), "wants 3");
    new HistoryBuilder().isUndecidedFor(new ConvergenceChecker());
  }

  @Test
  void serviceMustAlwaysRespond() {
    var ask = new ApiStep.Ask("services/web");
    var history = new HistoryBuilder();
    for (int i = 1; i < PodConnectivityChecker.SERVICE.minRequests(); i++) {
      history.call(ask, HistoryBuilder.read("web-1", 0));
    }
    history.isUndecidedFor(PodConnectivityChecker.SERVICE);
    history.call(ask, HistoryBuilder.read("web-2", 0)).isValidFor(PodConnectivityChecker.SERVICE);
    history
        .call(ask, new OperationOutcome.Failed("exit code 124"))
        .isInvalidFor(PodConnectivityChecker.SERVICE, "did not respond");
  }

  @Test
  void undisturbedPodsMustNotRestart() {
    var wants = new ApiStep.Settle("untouched/web-1", 0);
    new HistoryBuilder()
        .call(wants, HistoryBuilder.read("0", 0))
        .isValidFor(new ConvergenceChecker());
    new HistoryBuilder()
        .call(wants, HistoryBuilder.read("1", 0))
        .isInvalidFor(new ConvergenceChecker(), "wants 0");
  }

  @Test
  void checksDnsSeparatelyFromServices() {
    var known = new ApiStep.Ask("names/web.chaos.svc.cluster.local");
    var late = new ApiStep.Ask("names/outside.example");
    var history = new HistoryBuilder().call(known, HistoryBuilder.read("10.96.0.1", 0));
    history.isUndecidedFor(PodConnectivityChecker.DNS);
    history
        .call(late, HistoryBuilder.read("lookup error", 0))
        .isValidFor(PodConnectivityChecker.DNS);
    history
        .call(late, new OperationOutcome.Failed("exit code 124"))
        .isInvalidFor(PodConnectivityChecker.DNS, "outside.example did not respond");
    history.isUndecidedFor(PodConnectivityChecker.SERVICE);
  }

  private static HistoryBuilder watched() {
    return new HistoryBuilder()
        .put(2, "pods/p", "")
        .put(3, "leases/l", "a 0")
        .deleted(4, "pods/p")
        .end(5)
        .add(new HistoryEvent.WatchOpened(0, 1, 2, "pods"))
        .add(new HistoryEvent.WatchSaw(0, 1, new Change(2, Change.Kind.PUT, "pods/p", "")))
        .add(new HistoryEvent.WatchOpened(0, 2, 2, "leases"))
        .add(new HistoryEvent.WatchSaw(0, 2, new Change(3, Change.Kind.PUT, "leases/l", "a 0")));
  }

  @Test
  void watchMustSeeOnlyItsResource() {
    watched().isValidFor(new ApiWatchChecker());
    watched()
        .add(new HistoryEvent.WatchSaw(0, 2, new Change(4, Change.Kind.DELETE, "pods/p", "")))
        .isInvalidFor(new ApiWatchChecker(), "saw one too many");
  }

  @Test
  void watchMustNotSkipEvents() {
    watched()
        .add(new HistoryEvent.WatchProgressed(0, 1, 4))
        .isInvalidFor(new ApiWatchChecker(), "watch 1: never saw");
    new HistoryBuilder().end(5).isUndecidedFor(new ApiWatchChecker());
  }
}
