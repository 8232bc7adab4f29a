package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.node.kubelet.KubeletUnderTest;
import org.junit.jupiter.api.Test;

class VolumeIoExecutorTest {
  @Test
  void unresponsiveVolumeBlocksOnlyOneThread() {
    VolumeIoExecutor calls = new VolumeIoExecutor(Duration.ofMillis(50));
    Path volume = Path.of("volume");
    CompletableFuture<Boolean> server = new CompletableFuture<>();
    AtomicInteger started = new AtomicInteger();
    Callable<Boolean> access =
        () -> {
          started.incrementAndGet();
          return server.get();
        };
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> calls.call(volume, access))
          .hasMessageContaining("is not responding");
    }
    assertThat(started).hasValueLessThanOrEqualTo(1);
    server.complete(true);
    KubeletUnderTest.await(
        () -> "still blocked", () -> catchIOException(() -> calls.call(volume, access)) == null);
  }
}
