package kontiki.kvstore.cli;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Notifies a command of Ctrl-C or SIGTERM so that it can clean up. The process waits for the
 * command for a bounded time and then exits with the command's exit code. Thread-safe.
 */
public final class Signal implements AutoCloseable {
  private static final int PATIENCE_SECONDS = 10;

  private final CompletableFuture<Void> arrived = new CompletableFuture<>();
  private final CompletableFuture<Integer> ended = new CompletableFuture<>();
  private final Thread hook = Thread.ofPlatform().name("kv-signal").unstarted(this::tell);
  private int exitCode = 1;

  /** Installs a shutdown hook that delays the exit until {@link #close} is called. */
  public static Signal install() {
    var signal = new Signal();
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
  public void exitCode(int code) {
    exitCode = code;
  }

  private void tell() {
    arrived.complete(null);
    int code = 1;
    try {
      code = ended.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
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
    ended.complete(exitCode);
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
