package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.client.Pods;

/** The exponential backoff, from 10 s to 10 min, before a Job replaces failed pods. Pure. */
final class JobBackoff {
  static final Duration INITIAL_DELAY = Duration.ofSeconds(10);
  static final Duration MAX_DELAY = Duration.ofMinutes(10);

  private static final int MAX_DOUBLINGS = 6;

  private JobBackoff() {}

  /** Returns the backoff left for failures since the last success; zero or negative if none. */
  static Duration remaining(List<Pod> pods, Instant now) {
    Instant success =
        pods.stream()
            .filter(pod -> Pods.phase(pod).equals("Succeeded"))
            .map(JobPods::finishedAt)
            .max(Instant::compareTo)
            .orElse(Instant.MIN);
    List<Instant> failures =
        pods.stream()
            .filter(pod -> Pods.phase(pod).equals("Failed") && !Pods.isTerminating(pod))
            .map(JobPods::finishedAt)
            .filter(end -> end.isAfter(success))
            .sorted()
            .toList();
    return failures.isEmpty()
        ? Duration.ZERO
        : remaining(failures.size(), failures.get(failures.size() - 1), now);
  }

  /** Returns the remaining backoff, given the number of failures and the time of the last one. */
  static Duration remaining(int failures, Instant last, Instant now) {
    Duration wait = INITIAL_DELAY.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS));
    return Duration.between(now, last.plus(wait.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : wait));
  }
}
