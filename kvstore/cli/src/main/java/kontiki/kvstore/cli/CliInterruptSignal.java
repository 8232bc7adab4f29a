package kontiki.kvstore.cli;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Notifies a command of Ctrl-C or SIGTERM so that it can clean up. The process waits for the
 * command for a bounded time and then exits with the command's exit code. Thread-safe.
 */
public final class CliInterruptSignal implements AutoCloseable {
  private static final int CLEANUP_TIMEOUT_SECONDS = 10;

  private final CompletableFuture<Void> arrived = new CompletableFuture<>();
  private final CompletableFuture<Integer> finished = new CompletableFuture<>();
  private final Thread hook = Thread.ofPlatform().name("kv-signal").unstarted(this::onSignal);
  private int exitCode = 1;

  /** Installs a shutdown hook that delays the exit until {@link #close} is called. */
  public static CliInterruptSignal install() {
    var signal = new CliInterruptSignal();
    Runtime.getRuntime().addShutdownHook(signal.hook);
    return signal;
  }

  /** Completes when the first signal arrives. */
  public CompletableFuture<Void> arrived() {
    return arrived;
  }

  public boolean hasArrived() {
    return arrived.isDone();
  }

  /** Sets the exit code to use after a signal. The default is 1. */
  public void setExitCode(int code) {
    exitCode = code;
  }

  private void onSignal() {
    arrived.complete(null);
    int code = 1;
    try {
      code = finished.get(CLEANUP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      System.err.println("error: cleanup timed out; held keys are released when the lease expires");
    } catch (InterruptedException | ExecutionException e) {
      Thread.currentThread().interrupt();
    }
    // After a signal, halting is the only way to set the exit code.
    Runtime.getRuntime().halt(code);
  }

  @Override
  public void close() {
    finished.complete(exitCode);
    if (!hasArrived()) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The JVM is already shutting down.
        return;
      }
    }
  }
}
