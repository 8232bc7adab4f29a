package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.job.JobConditions;
import org.jspecify.annotations.Nullable;

/** Selects a CronJob's oldest finished Jobs that exceed its history limits. Pure. */
final class JobHistoryLimits {
  private static final Comparator<Job> OLDEST_FIRST =
      Comparator.comparing(JobHistoryLimits::start)
          .thenComparing(job -> job.getMetadata().getName());

  private JobHistoryLimits() {}

  static List<Job> surplus(CronJob cronJob, List<Job> jobs) {
    List<Job> succeeded = new ArrayList<>();
    List<Job> failed = new ArrayList<>();
    for (Job job : jobs) {
      if (JobConditions.finishedCondition(job).isPresent() && !job.isMarkedForDeletion()) {
        (JobConditions.isComplete(job) ? succeeded : failed).add(job);
      }
    }
    List<Job> out = new ArrayList<>();
    out.addAll(oldest(succeeded, cronJob.getSpec().getSuccessfulJobsHistoryLimit()));
    out.addAll(oldest(failed, cronJob.getSpec().getFailedJobsHistoryLimit()));
    return out;
  }

  private static List<Job> oldest(List<Job> jobs, @Nullable Integer limit) {
    if (limit == null || jobs.size() <= limit) {
      return List.of();
    }
    return jobs.stream().sorted(OLDEST_FIRST).limit(jobs.size() - limit).toList();
  }

  private static Instant start(Job job) {
    String start = job.getStatus() == null ? null : job.getStatus().getStartTime();
    return Timestamps.parse(start).orElse(Instant.MAX);
  }
}
