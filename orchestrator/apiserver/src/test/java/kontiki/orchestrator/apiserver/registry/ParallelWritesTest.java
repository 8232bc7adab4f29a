package kontiki.orchestrator.apiserver.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.storage.CurrentRequestId;
import org.junit.jupiter.api.Test;

class ParallelWritesTest {
  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  void runsEachTaskOnceInParallelWithRequestContext() {
    ConcurrentLinkedQueue<Integer> done = new ConcurrentLinkedQueue<>();
    ConcurrentLinkedQueue<String> requests = new ConcurrentLinkedQueue<>();
    CyclicBarrier two = new CyclicBarrier(2);
    ScopedValue.where(CurrentRequestId.REQUEST_ID, "r")
        .run(() -> {
          try {
            ParallelWrites.forEach(
                numbers(100),
                number -> {
                  try {
                    // The barrier opens only if two tasks run concurrently.
                    two.await(30, TimeUnit.SECONDS);
                  } catch (Exception e) {
                    throw new IllegalStateException(e);
                  }
                  requests.add(CurrentRequestId.REQUEST_ID.get());
                  done.add(number);
                });
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    assertThat(done).containsExactlyInAnyOrderElementsOf(numbers(100));
    assertThat(requests).containsOnly("r");
  }

  @Test
  void runsShortListInOrder() throws Exception {
    List<Integer> done = new ArrayList<>();
    ParallelWrites.forEach(numbers(20), done::add);
    assertThat(done).isEqualTo(numbers(20));
  }

  @Test
  void startsNoTaskAfterFailure() {
    ConcurrentLinkedQueue<Integer> begun = new ConcurrentLinkedQueue<>();
    assertThatThrownBy(() ->
            ParallelWrites.forEach(
                numbers(10_000),
                number -> {
                  begun.add(number);
                  throw new IllegalStateException("number " + number);
                }))
        .hasMessageStartingWith("number");
    assertThat(begun.size()).isLessThan(100);
  }
}
