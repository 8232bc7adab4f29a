package kontiki.bench;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Prints a progress line to standard error: in place on a terminal, otherwise optionally every 30
 * seconds. Also handles Ctrl-C, by asking the benchmark to stop and waiting a bounded time for its
 * cleanup. Any thread may check for the interrupt; the other methods belong to the command's
 * thread.
 */
public final class ProgressReporter implements AutoCloseable {
  private static final String ERASE = "\r\u001b[K";
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final PrintStream err = System.err;
  private final boolean logPeriodically;
  private final Duration cleanupTimeout;
  private final String leftovers;
  private final boolean inPlace;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook =
      Thread.ofPlatform().name("bench-interrupt").unstarted(this::onShutdown);
  private volatile boolean interrupted;
  private String currentPhase = "";
  private long loggedNanos = System.nanoTime();

  /**
   * @param inPlace whether to overwrite the line in place
   * @param logPeriodically whether to print a line from time to time otherwise
   * @param leftovers tells the user what remains if the cleanup times out
   */
  public ProgressReporter(
      boolean inPlace, boolean logPeriodically, Duration cleanupTimeout, String leftovers) {
    this.inPlace = inPlace;
    this.logPeriodically = logPeriodically;
    this.cleanupTimeout = cleanupTimeout;
    this.leftovers = leftovers;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public boolean isInterrupted() {
    return interrupted;
  }

  /** Starts a new phase. */
  public void begin(String phase) {
    currentPhase = phase;
    write(phase);
  }

  public void show(long operations, double seconds) {
    write(
        String.format(
            Locale.ROOT,
            "%s: %,d in %.1f s, %,.0f/s",
            currentPhase,
            operations,
            seconds,
            operations / seconds));
  }

  /** Prints a warning that does not stop the benchmark. */
  public void warn(String warning) {
    clear();
    err.println("warning: " + warning);
  }

  /** Clears the progress line. */
  public void clear() {
    write("");
  }

  private void write(String line) {
    if (inPlace) {
      err.print(ERASE + line);
      err.flush();
    } else if (logPeriodically
        && !line.isEmpty()
        && System.nanoTime() - loggedNanos > LOG_INTERVAL_NANOS) {
      loggedNanos = System.nanoTime();
      err.println(line);
    }
  }

  private void onShutdown() {
    interrupted = true;
    try {
      boolean finished = closed.await(cleanupTimeout.toSeconds(), TimeUnit.SECONDS);
      if (!finished) {
        err.println("error: the benchmark did not stop in time; " + leftovers);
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
