package kontiki.orchestrator.apiserver.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
  private static final long MB = 1 << 20;

  private long live;
  private long garbage;
  private long usedAfterGc;
  private int collections;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final HeapGuard guard =
      new HeapGuard(
          () -> new HeapGuard.HeapUsage((live + garbage) * MB, usedAfterGc * MB, 1000 * MB),
          this::collect,
          () -> now);

  private void collect() {
    collections++;
    garbage = 0;
    usedAfterGc = live;
  }

  @Test
  void skipsGcUntilDue() {
    live = 500;
    garbage = 390;
    assertThatCode(guard::checkCapacity).doesNotThrowAnyException();
    assertThat(collections).isZero();
  }

  @Test
  void gcFreesCapacity() {
    live = 500;
    garbage = 450;
    assertThatCode(guard::checkCapacity).doesNotThrowAnyException();
    assertThat(collections).isEqualTo(1);
  }

  @Test
  void fullHeapRejectsCreatesUntilObjectsAreDeleted() {
    live = 910;
    assertThatThrownBy(guard::checkCapacity)
        .isInstanceOf(StatusException.class)
        .hasMessageContaining("910 of 1000 MB of its heap are in use; delete objects");
    for (int i = 0; i < 100; i++) {
      assertThatThrownBy(guard::checkCapacity).isInstanceOf(StatusException.class);
    }
    assertThat(collections).as("not one per rejected request").isEqualTo(1);
    live = 890;
    garbage = 20;
    assertThatThrownBy(guard::checkCapacity).isInstanceOf(StatusException.class);
    now = now.plus(Duration.ofSeconds(10));
    assertThatCode(guard::checkCapacity).doesNotThrowAnyException();
    assertThat(collections).isEqualTo(2);
  }

  @Test
  void componentGcHasOldGeneration() {
    assertThat(HeapGuard.oldGeneration()).isPresent();
  }
}
