package kontiki.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RetryingExecutorTest {
  private final AtomicInteger failuresLeft = new AtomicInteger();

  private Thread newThread(Runnable task) {
    if (failuresLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    return Thread.ofPlatform().daemon().unstarted(task);
  }

  @Test
  void aTaskWaitsUntilAThreadCanStart() {
    RetryingExecutor executor = new RetryingExecutor(this::newThread);
    failuresLeft.set(3);

    assertThat(CompletableFuture.supplyAsync(failuresLeft::get, executor))
        .succeedsWithin(Duration.ofSeconds(30))
        .isEqualTo(0);
  }
}
