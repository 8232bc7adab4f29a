package kontiki.orchestrator.cli.bench;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Prints a progress line to standard error: in place on a terminal, otherwise every 30 seconds.
 * Also handles Ctrl-C, by asking the benchmark to stop and waiting a bounded time for its cleanup.
 * Any thread may check for the interrupt; the other methods belong to the command's thread.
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
   * @param shown whether to overwrite the line in place
   */
  public Progress(PrintStream err, boolean shown) {
    this.err = err;
    this.shown = shown;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public boolean isInterrupted() {
    return interrupted;
  }

  /** Starts a new phase. */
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
        err.println(
            "error: the benchmark did not stop in time; its namespace may not have been deleted");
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
        // The process is already shutting down.
        return;
      }
    }
  }
}
