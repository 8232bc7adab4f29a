package kontiki.node.kubelet.pod;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;

/**
 * Runs image pulls, at most {@link ImagePulls#MAX_PARALLEL} at once. Callers that want the same
 * image with the same credentials share one pull, which is cancelled when the last of them is
 * interrupted. Thread-safe.
 */
final class SharedPulls {
  /** Holds credentials: never log it. */
  private record Key(String image, List<AuthConfig> credentials) {}

  private static final class Pull {
    final FutureTask<Duration> task;
    int callers;

    Pull(FutureTask<Duration> task) {
      this.task = task;
    }
  }

  private final CriRuntime runtime;
  private final InstantSource clock;
  private final Semaphore slots = new Semaphore(ImagePulls.MAX_PARALLEL, true);

  /** Guarded by itself, as are the counts of callers. */
  private final Map<Key, Pull> pulls = new HashMap<>();

  SharedPulls(CriRuntime runtime, InstantSource clock) {
    this.runtime = runtime;
    this.clock = clock;
  }

  /**
   * Pulls with the first credentials that the registry accepts.
   *
   * @return how long the pull took once it had a slot
   * @throws ExecutionException with the reason why it failed
   */
  Duration pull(String image, List<AuthConfig> credentials)
      throws InterruptedException, ExecutionException {
    Key key = new Key(ImageNames.normalized(image), credentials);
    Pull pull;
    synchronized (pulls) {
      pull = pulls.get(key);
      if (pull == null || pull.task.isDone()) {
        pull = new Pull(new FutureTask<>(() -> run(image, credentials)));
        pulls.put(key, pull);
        Thread.ofVirtual().name("pull-" + image).start(pull.task);
      }
      pull.callers++;
    }
    try {
      return pull.task.get();
    } finally {
      synchronized (pulls) {
        if (--pull.callers == 0) {
          pulls.remove(key, pull);
          pull.task.cancel(true);
        }
      }
    }
  }

  private Duration run(String image, List<AuthConfig> known) throws InterruptedException {
    List<AuthConfig> tried = known.isEmpty() ? List.of(AuthConfig.getDefaultInstance()) : known;
    slots.acquire();
    try {
      Instant began = clock.instant();
      for (int i = 0; ; i++) {
        try {
          String unused =
              runtime.pullImage(
                  ImageSpec.newBuilder().setImage(image).build(),
                  tried.get(i),
                  PodSandboxConfig.getDefaultInstance());
          return Duration.between(began, clock.instant());
        } catch (CriException refused) {
          if (i + 1 == tried.size() || !mayNeedOtherCredentials(refused)) {
            throw refused;
          }
        }
      }
    } finally {
      slots.release();
    }
  }

  private static boolean mayNeedOtherCredentials(CriException refused) {
    return !Thread.currentThread().isInterrupted()
        && refused.reason() != CriException.Reason.UNAVAILABLE
        && refused.reason() != CriException.Reason.DEADLINE_EXCEEDED;
  }
}
