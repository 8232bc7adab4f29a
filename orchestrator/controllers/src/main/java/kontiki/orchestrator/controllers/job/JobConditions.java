package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobConditionBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/** Reads and builds Job conditions. Pure. */
public final class JobConditions {
  static final String COMPLETE = "Complete";
  static final String FAILED = "Failed";
  static final String SUSPENDED = "Suspended";
  static final String SUCCESS_MET = "SuccessCriteriaMet";
  static final String FAILURE_TARGET = "FailureTarget";

  private JobConditions() {}

  /** Returns the condition of this type if its status is True. */
  static Optional<JobCondition> findTrue(@Nullable JobStatus status, String type) {
    return find(status, type).filter(condition -> "True".equals(condition.getStatus()));
  }

  static Optional<JobCondition> find(@Nullable JobStatus status, String type) {
    return status == null || status.getConditions() == null
        ? Optional.empty()
        : status.getConditions().stream().filter(c -> type.equals(c.getType())).findFirst();
  }

  /** Returns the Complete or Failed condition if the Job has finished. */
  public static Optional<JobCondition> finishedCondition(Job job) {
    return findTrue(job.getStatus(), COMPLETE).or(() -> findTrue(job.getStatus(), FAILED));
  }

  /** Returns whether the Job finished successfully. */
  public static boolean isComplete(Job job) {
    return findTrue(job.getStatus(), COMPLETE).isPresent();
  }

  static JobCondition build(
      String type, boolean isTrue, String reason, String message, Instant now) {
    return new JobConditionBuilder()
        .withType(type)
        .withStatus(isTrue ? "True" : "False")
        .withReason(reason)
        .withMessage(message)
        .withLastProbeTime(Timestamps.format(now))
        .withLastTransitionTime(Timestamps.format(now))
        .build();
  }

  /** Returns the conditions with this one replacing the one of the same type, or appended. */
  static List<JobCondition> with(List<JobCondition> conditions, JobCondition added) {
    List<JobCondition> out = new ArrayList<>(conditions);
    for (int i = 0; i < out.size(); i++) {
      if (added.getType().equals(out.get(i).getType())) {
        out.set(i, added);
        return out;
      }
    }
    out.add(added);
    return out;
  }
}
