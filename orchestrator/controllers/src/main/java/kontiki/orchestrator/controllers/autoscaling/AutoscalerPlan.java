package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.controllers.autoscaling.Pace.Cause;

/** The next action for an HPA. */
sealed interface AutoscalerPlan {
  /** The status to write, the events to record and the history to keep. */
  record Outcome(
      HorizontalPodAutoscalerStatus status, List<StatusDraft.Note> notes, History history) {}

  /** The workload needs no scaling. */
  record Rest(Outcome outcome) implements AutoscalerPlan {}

  /**
   * The workload needs a different replica count.
   *
   * @param why the reason given in the event
   * @param kept how long to keep the scale event in the history; zero if no policy needs it
   */
  record Resize(
      int from,
      int to,
      String why,
      List<MetricStatus> metrics,
      StatusDraft draft,
      History history,
      Duration kept)
      implements AutoscalerPlan {
    /** Returns the outcome after the scale update succeeded. */
    Outcome done(Instant now) {
      StatusDraft after = draft.copy();
      after.condition(
          StatusDraft.ABLE,
          true,
          new Cause(
              "SucceededRescale",
              "the HPA controller was able to update the target scale to " + to));
      after.normal("SuccessfulRescale", "New size: " + to + "; reason: " + why);
      return new Outcome(
          after.decided(from, to, metrics, true),
          after.notes(),
          kept.isZero() ? history : history.scaled(from, to, now, kept));
    }

    /** Returns the outcome after the scale update failed. */
    Outcome refused(String error) {
      StatusDraft after = draft.copy();
      after.warning("FailedRescale", "New size: " + to + "; reason: " + why + "; error: " + error);
      after.condition(
          StatusDraft.ABLE,
          false,
          new Cause(
              "FailedUpdateScale",
              "the HPA controller was unable to update the target scale: " + error));
      return new Outcome(after.undecided(from, metrics), after.notes(), history);
    }
  }
}
