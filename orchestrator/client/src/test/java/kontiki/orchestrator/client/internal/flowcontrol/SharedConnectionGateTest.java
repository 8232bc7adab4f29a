package kontiki.orchestrator.client.internal.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedConnectionGateTest {
  private final SharedConnectionGate gate = new SharedConnectionGate();

  @Test
  void waitingRequestsReceiveConnectionFailure() throws Exception {
    CountDownLatch isTried = new CountDownLatch(1);
    CountDownLatch isRefused = new CountDownLatch(1);
    AtomicInteger others = new AtomicInteger();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> first =
          threads.submit(() ->
              gate.send(() -> {
                isTried.countDown();
                isRefused.await();
                throw new ConnectException("refused");
              }));
      isTried.await();
      FutureTask<Integer> other = new FutureTask<>(() -> gate.send(others::incrementAndGet));
      Thread second = Thread.ofVirtual().start(other);
      while (second.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
      isRefused.countDown();
      assertThatThrownBy(other::get)
          .hasCauseInstanceOf(IOException.class)
          .matches(SharedConnectionGate::isUnsent)
          .hasRootCauseMessage("refused");
      assertThatThrownBy(first::get).hasRootCauseMessage("refused");
    }
    assertThat(others).hasValue(0);
    assertThat(gate.send(() -> "answered")).isEqualTo("answered");
  }
}
