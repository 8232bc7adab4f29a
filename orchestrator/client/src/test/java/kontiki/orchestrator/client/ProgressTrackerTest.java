package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;

/**
 * Tests that a worker with a long-running key is reported as stuck only if it gets no API
 * responses.
 */
class ProgressTrackerTest {
  private final ApiClient client =
      new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));

  private void sendRequest() {
    assertThat(client.resource(Node.class).find("gone")).isEmpty();
  }

  /** Returns the time at which all progress so far has become too old. */
  private static long stuckDeadline() {
    return System.nanoTime() + WorkLoop.STUCK_THRESHOLD.toNanos();
  }

  @Test
  void responsesOnChildThreadsCountAsProgress() throws InterruptedException {
    List<Optional<String>> seen = new ArrayList<>();
    AtomicReference<WorkLoop<String>> loop = new AtomicReference<>();
    WorkQueue<String> queue = new WorkQueue<>(InstantSource.system());
    loop.set(
        new WorkLoop<>(
            "sweep",
            queue,
            _ -> {
              long later = stuckDeadline();
              seen.add(loop.get().stuckAt(later));
              sendRequest();
              seen.add(loop.get().stuckAt(later));
              later = stuckDeadline();
              Thread.ofVirtual().start(this::sendRequest).join();
              seen.add(loop.get().stuckAt(later));
              return null;
            }));
    queue.add("all");
    assertThat(loop.get().step()).isTrue();
    assertThat(seen)
        .containsExactly(
            Optional.of("loop sweep has been processing all without an API response for 5 min"),
            Optional.empty(),
            Optional.empty());
  }
}
