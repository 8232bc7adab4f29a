package kontiki.kvstore.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a Ratis-style election timer stops even while it is waiting for the member's lock. */
class ElectionTimerStopperTest {
  private final Object lock = new Object();

  /** Starts a thread that repeatedly waits and then takes the lock. */
  private Thread timer(String name) {
    return Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(() -> {
          CountDownLatch never = new CountDownLatch(1);
          try {
            while (!never.await(1, TimeUnit.MILLISECONDS)) {
              synchronized (lock) {
                assertThat(Thread.holdsLock(lock)).isTrue();
              }
            }
          } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
          }
        });
  }

  @Test
  @Timeout(60)
  void stopsOnlyTimerOfGivenMember() throws IOException, InterruptedException {
    Thread mine = timer("a@group-1-FollowerState");
    Thread other = timer("b@group-1-FollowerState");
    Thread ending;
    synchronized (lock) {
      while (mine.getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
      ending =
          Thread.ofPlatform()
              .start(() -> {
                try {
                  ElectionTimerStopper.stop("a@group-1");
                } catch (IOException interrupted) {
                  Thread.currentThread().interrupt();
                }
              });
      while (!mine.isInterrupted()) {
        Thread.onSpinWait();
      }
    }
    ending.join();
    assertThat(mine.isAlive()).isFalse();
    assertThat(other.isAlive()).isTrue();
    ElectionTimerStopper.stop("b@group-1");
    assertThat(other.isAlive()).isFalse();
  }
}
