package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.base.time.Backoff;
import kontiki.orchestrator.client.Pods;

/**
 * The exponential backoff, from 10 s to 10 min, before a Job replaces failed pods. It remembers the
 * last failures, since an evicted or deleted pod does not stay. Not thread-safe.
 */
final class JobBackoff {
  static final Duration INITIAL_DELAY = Duration.ofSeconds(10);
  static final Duration MAX_DELAY = Duration.ofMinutes(10);
  private static final int MAX_DOUBLINGS = 6;

  /** When pods failed, by UID. */
  private final Map<String, Instant> failures = new HashMap<>();

  /** Takes note of the Job's pods, and returns the backoff left; zero or negative if none. */
  Duration update(Job job, List<Pod> pods, Instant now) {
    EffectiveJobSpec rules = new EffectiveJobSpec(job);
    Instant success = Instant.MIN;
    for (Pod pod : pods) {
      // The pods that the Job itself deletes are no longer tracked, and are no failures.
      if (rules.isFailed(pod) && (JobPods.isTracked(pod) || !Pods.isTerminating(pod))) {
        failures.putIfAbsent(pod.getMetadata().getUid(), JobPods.finishedAt(pod));
      } else if (Pods.phase(pod).equals("Succeeded") && JobPods.finishedAt(pod).isAfter(success)) {
        success = JobPods.finishedAt(pod);
      }
    }
    List<Map.Entry<String, Instant>> recent =
        failures.entrySet().stream()
            .sorted(Map.Entry.<String, Instant>comparingByValue().reversed())
            .limit(MAX_DOUBLINGS + 1)
            .toList();
    failures.entrySet().retainAll(recent);
    failures.values().removeIf(Predicate.not(success::isBefore));
    return failures.isEmpty()
        ? Duration.ZERO
        : remaining(failures.size(), Collections.max(failures.values()), now);
  }

  /** Returns the remaining backoff, given the number of failures and the time of the last one. */
  static Duration remaining(int failures, Instant last, Instant now) {
    return Duration.between(now, last.plus(Backoff.delay(INITIAL_DELAY, MAX_DELAY, failures)));
  }
}
