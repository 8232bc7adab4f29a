package kontiki.orchestrator.cli.bench;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * One line about what runs, written again and again where standard error is a terminal, and twice a
 * minute elsewhere. And Ctrl-C: it asks the benchmark to end, and the process waits, for a bounded
 * time, until the benchmark has deleted what it made. Any thread may ask whether it was pressed;
 * the rest is the command's thread's.
 */
public final class Progress implements AutoCloseable {
  private static final String ERASE = "\r\u001b[K";
  private static final long CLEAN_UP_SECONDS = 60;
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final PrintStream err;
  private final boolean shown;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = Thread.ofPlatform().name("bench-interrupt").unstarted(this::ask);
  private volatile boolean interrupted;
  private String what = "";
  private long loggedNanos = System.nanoTime();

  /**
   * @param shown whether the line is written in place
   */
  public Progress(PrintStream err, boolean shown) {
    this.err = err;
    this.shown = shown;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public boolean isInterrupted() {
    return interrupted;
  }

  /** What runs from now on. */
  public void begin(String phase) {
    what = phase;
    write(phase);
  }

  public void show(long operations, double seconds) {
    write(
        String.format(
            Locale.ROOT,
            "%s: %,d in %.1f s, %,.0f/s",
            what,
            operations,
            seconds,
            operations / seconds));
  }

  private void write(String line) {
    if (shown) {
      err.print(ERASE + line);
      err.flush();
    } else if (!line.isEmpty() && System.nanoTime() - loggedNanos > LOG_NANOS) {
      loggedNanos = System.nanoTime();
      err.println(line);
    }
  }

  private void ask() {
    interrupted = true;
    try {
      boolean inTime = closed.await(CLEAN_UP_SECONDS, TimeUnit.SECONDS);
      if (!inTime) {
        err.println("error: the benchmark did not end; its namespace may be left");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    write("");
    closed.countDown();
    if (!interrupted) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The process is ending already.
        return;
      }
    }
  }
}
