package kontiki.node.setup.doctor;

import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A doctor check that runs on its own thread as soon as it is started. Thread-safe. */
final class DoctorCheck {

  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

  private final String name;
  private final CompletableFuture<CheckResult> result = new CompletableFuture<>();

  private DoctorCheck(String name) {
    this.name = name;
  }

  static DoctorCheck start(String name, Callable<CheckResult> body) {
    return start(name, DEFAULT_TIMEOUT, body);
  }

  /** Starts a check. It fails if its body throws or is still running after the timeout. */
  static DoctorCheck start(String name, Duration timeout, Callable<CheckResult> body) {
    DoctorCheck check = new DoctorCheck(name);
    FutureTask<CheckResult> task = new FutureTask<>(body);
    Thread.ofVirtual().name("check " + name).start(task);
    Thread.ofVirtual().start(() -> check.result.complete(await(task, timeout)));
    return check;
  }

  static DoctorCheck done(String name, CheckResult result) {
    DoctorCheck check = new DoctorCheck(name);
    check.result.complete(result);
    return check;
  }

  private static CheckResult await(FutureTask<CheckResult> task, Duration timeout) {
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException timedOut) {
      task.cancel(true);
      return CheckResult.fail("the check timed out after " + timeout.toSeconds() + " s");
    } catch (ExecutionException failed) {
      return CheckResult.fail("the check could not run: " + reason(failed));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return CheckResult.fail("the check was interrupted");
    }
  }

  /** Returns the first message in a chain of causes that does not merely repeat the next one. */
  static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    String message = failure.getMessage();
    if (cause != null && (message == null || message.equals(cause.toString()))) {
      return reason(cause);
    }
    return message == null || failure instanceof FileSystemException
        ? failure.toString().replaceFirst("^[a-z.]+", "")
        : message;
  }

  /** Starts a check that depends on this one; it is skipped if this one fails or is skipped. */
  DoctorCheck then(String next, Duration timeout, Callable<CheckResult> body) {
    DoctorCheck check = new DoctorCheck(next);
    Thread.ofVirtual()
        .start(() ->
            check.result.complete(
                switch (result().status()) {
                  case SKIPPED -> result();
                  case FAIL -> CheckResult.skipped("the check '" + name + "' failed");
                  case OK, WARNING -> start(next, timeout, body).result();
                }));
    return check;
  }

  void whenDone(Runnable action) {
    var _ = result.thenRun(action);
  }

  String name() {
    return name;
  }

  /** Waits for the check and returns its result. */
  CheckResult result() {
    return result.join();
  }
}
