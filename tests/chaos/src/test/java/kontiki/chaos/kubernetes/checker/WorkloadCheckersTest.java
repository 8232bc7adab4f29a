package kontiki.chaos.kubernetes.checker;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.Outcome;
import org.junit.jupiter.api.Test;

/** Tests the checkers for pods, workloads, Services and watches with injected violations. */
class WorkloadCheckersTest {

  private static Event ran(String pod, String uid, long from, long until) {
    return new Event.PodRan(until, pod, uid, from);
  }

  @Test
  void aPodMayFollowAnotherOfItsName() {
    new Recorded()
        .add(ran("db-0", "u1", 10, 20))
        .add(ran("db-0", "u1", 12, 19))
        .add(ran("db-1", "u2", 15, 40))
        .add(ran("db-0", "u3", 20, 30))
        .isValidFor(new PodNames());
  }

  @Test
  void aPodNeverRunsTwice() {
    new Recorded()
        .add(ran("db-0", "u3", 19, 30))
        .add(ran("db-0", "u1", 10, 20))
        .isInvalidFor(new PodNames(), "db-0 ran as u1");
    // A short run in between must not hide the overlap with the long one.
    new Recorded()
        .add(ran("db-0", "u1", 10, 50))
        .add(ran("db-0", "u1", 11, 12))
        .add(ran("db-0", "u3", 30, 40))
        .isInvalidFor(new PodNames(), "and as u3");
  }

  @Test
  void podsWithoutSuccessorsSayNothing() {
    new Recorded().add(ran("db-0", "u1", 10, 20)).isUndecidedFor(new PodNames());
  }

  @Test
  void aWorkloadHasThePodsThatItWants() {
    var wants = new ApiStep.Settle("deployments/web", 3);
    new Recorded().call(wants, Recorded.read("3", 0)).isValidFor(new Convergence());
    new Recorded()
        .call(wants, new Outcome.Failed("its pods are []"))
        .isInvalidFor(new Convergence(), "wants 3: ");
    new Recorded().call(wants, Recorded.read("2", 0)).isInvalidFor(new Convergence(), "wants 3");
    new Recorded().isUndecidedFor(new Convergence());
  }

  @Test
  void aServiceAnswersAlways() {
    var ask = new ApiStep.Ask("services/web");
    var history = new Recorded();
    for (int i = 1; i < Answers.OF_SERVICES.leastAsked(); i++) {
      history.call(ask, Recorded.read("web-1", 0));
    }
    history.isUndecidedFor(Answers.OF_SERVICES);
    history.call(ask, Recorded.read("web-2", 0)).isValidFor(Answers.OF_SERVICES);
    history
        .call(ask, new Outcome.Failed("exit code 124"))
        .isInvalidFor(Answers.OF_SERVICES, "did not answer");
  }

  @Test
  void podsThatNobodyTouchesNeverStartAnew() {
    var wants = new ApiStep.Settle("untouched/web-1", 0);
    new Recorded().call(wants, Recorded.read("0", 0)).isValidFor(new Convergence());
    new Recorded().call(wants, Recorded.read("1", 0)).isInvalidFor(new Convergence(), "wants 0");
  }

  @Test
  void namesAreNoServices() {
    var known = new ApiStep.Ask("names/web.chaos.svc.cluster.local");
    var late = new ApiStep.Ask("names/outside.example");
    var history = new Recorded().call(known, Recorded.read("10.96.0.1", 0));
    history.isUndecidedFor(Answers.OF_NAMES);
    history.call(late, Recorded.read("nobody knows", 0)).isValidFor(Answers.OF_NAMES);
    history
        .call(late, new Outcome.Failed("exit code 124"))
        .isInvalidFor(Answers.OF_NAMES, "outside.example did not answer");
    history.isUndecidedFor(Answers.OF_SERVICES);
  }

  private static Recorded watched() {
    return new Recorded()
        .put(2, "pods/p", "")
        .put(3, "leases/l", "a 0")
        .deleted(4, "pods/p")
        .end(5)
        .add(new Event.WatchOpened(0, 1, 2, "pods"))
        .add(new Event.WatchSaw(0, 1, new Change(2, Change.Kind.PUT, "pods/p", "")))
        .add(new Event.WatchOpened(0, 2, 2, "leases"))
        .add(new Event.WatchSaw(0, 2, new Change(3, Change.Kind.PUT, "leases/l", "a 0")));
  }

  @Test
  void aWatchSeesItsResourceAndNothingElse() {
    watched().isValidFor(new ApiWatches());
    watched()
        .add(new Event.WatchSaw(0, 2, new Change(4, Change.Kind.DELETE, "pods/p", "")))
        .isInvalidFor(new ApiWatches(), "saw one too many");
  }

  @Test
  void aWatchSkipsNothing() {
    watched()
        .add(new Event.WatchProgressed(0, 1, 4))
        .isInvalidFor(new ApiWatches(), "watch 1: never saw");
    new Recorded().end(5).isUndecidedFor(new ApiWatches());
  }
}
