package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WorkLoopTest {
  private Instant now = Instant.EPOCH;

  @Test
  void keyOfADeletedObjectLeavesTheQueueWithinADay() throws InterruptedException {
    WorkQueue<String> queue = new WorkQueue<>(() -> now);
    try (WorkLoop<String> loop =
        new WorkLoop<>(
            "cronjobs", queue, _ -> now.equals(Instant.EPOCH) ? Duration.ofDays(365) : null)) {
      queue.add("yearly");
      assertThat(loop.step()).isTrue();
      now = now.plus(Duration.ofDays(1));
      assertThat(loop.step()).isTrue();
      assertThat(queue.nextDue()).isEmpty();
    }
  }

  @Test
  void missingObjectIsWarnedAboutOnlyIfRetriesKeepFailing() throws InterruptedException {
    Logger logger = (Logger) LoggerFactory.getLogger(WorkLoop.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    Level level = logger.getLevel();
    logger.setLevel(Level.WARN);
    WorkQueue<String> queue = new WorkQueue<>(() -> now);
    try (WorkLoop<String> loop =
        new WorkLoop<>(
            "volumes",
            queue,
            _ -> {
              throw new ApiException(404, "NotFound", "pv-1 not found");
            })) {
      queue.add("pv-1");
      for (int attempt = 0; attempt < 10; attempt++) {
        assertThat(loop.step()).isTrue();
        now = queue.nextDue().orElseThrow();
      }
    } finally {
      logger.detachAppender(log);
      logger.setLevel(level);
    }
    assertThat(log.list)
        .filteredOn(event ->
            event.getLevel().equals(Level.WARN) && event.getFormattedMessage().contains("pv-1"))
        .hasSize(2);
  }
}
