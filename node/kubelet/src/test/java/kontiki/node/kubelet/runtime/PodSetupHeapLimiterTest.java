package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.node.kubelet.KubeletUnderTest;
import org.junit.jupiter.api.Test;

class PodSetupHeapLimiterTest {
  private final CompletableFuture<String> end = new CompletableFuture<>();
  private final List<String> running = new CopyOnWriteArrayList<>();

  private Thread startLarge(String namespace) {
    Thread thread =
        Thread.startVirtualThread(() ->
            PodSetupHeapLimiter.run(
                namespace,
                "a task",
                budget -> {
                  budget.charge(PodSetupHeapLimiter.MAX_BYTES);
                  running.add(namespace);
                  return end.join();
                }));
    KubeletUnderTest.await(() -> "not waiting", () -> thread.getState() == Thread.State.WAITING);
    return thread;
  }

  @Test
  void largeTasksAlternateByNamespaceAndSmallTasksDoNotWait() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    try {
      List.of("a", "a", "b", "c").forEach(namespace -> threads.add(startLarge(namespace)));
      KubeletUnderTest.await(() -> "running: " + running, () -> running.size() >= 2);
      assertThat(running).hasSize(2).doesNotHaveDuplicates();
      assertThat(PodSetupHeapLimiter.<String>run("a", "a task", _ -> "small")).isEqualTo("small");
    } finally {
      end.complete("done");
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(running).hasSize(4);
  }
}
