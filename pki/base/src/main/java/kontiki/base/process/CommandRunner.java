package kontiki.base.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Runs a system command, blocking until it ends, with time and output limits. Thread-safe. */
public final class CommandRunner {

  /** Output beyond this limit is discarded. No caller needs more. */
  public static final int OUTPUT_LIMIT_BYTES = 16 << 20;

  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private CommandRunner() {}

  /** The exit code and output of a command. */
  public record Result(int exitCode, String output, String errors) {

    public boolean isSuccess() {
      return exitCode == 0;
    }

    /** Returns the first line of stderr. nft follows it with the rule and a row of carets. */
    public String firstError() {
      String line = errors.strip().lines().findFirst().orElse("exit code " + exitCode);
      return line.replaceFirst("^\\S+: (?=Error: )", "");
    }

    /** Returns the last line of standard error, or else of standard output. */
    public String lastLine() {
      String text = errors.isBlank() ? output : errors;
      return text.strip().lines().reduce((a, b) -> b).orElse("exit code " + exitCode);
    }
  }

  /** Thrown when a command exits with an error, quoting its command line, exit code and output. */
  public static final class FailedException extends IOException {
    private static final long serialVersionUID = 1;

    FailedException(List<String> command, Result result) {
      super(
          String.join(" ", command) + " failed (" + result.exitCode() + "): " + summarize(result));
    }

    private static String summarize(Result result) {
      String text = result.errors().isBlank() ? result.output() : result.errors();
      return text.strip().lines().limit(3).reduce((a, b) -> a + " | " + b).orElse("no output");
    }
  }

  /** Thrown when a command is killed after the timeout. It may still have taken effect. */
  public static final class TimedOutException extends IOException {
    private static final long serialVersionUID = 1;

    public TimedOutException(String program, Duration timeout) {
      super(program + " timed out after " + timeout.toSeconds() + " s");
    }
  }

  /** Runs a command and returns its standard output. Throws if it fails. */
  public static String run(String... command) throws IOException {
    return runWithInput("", command);
  }

  /** Like {@link #run}, with text for standard input. */
  public static String runWithInput(String input, String... command) throws IOException {
    Result result = tryRun(input, List.of(command));
    if (!result.isSuccess()) {
      throw new FailedException(List.of(command), result);
    }
    return result.output();
  }

  /** Runs a command, accepting any exit code. Throws only if it cannot be run or times out. */
  public static Result tryRun(String input, List<String> command) throws IOException {
    return tryRun(new ProcessBuilder(command), input, TIMEOUT);
  }

  /** Like {@link #tryRun(String, List)}, with an environment, redirects and a timeout. */
  public static Result tryRun(ProcessBuilder builder, String input, Duration timeout)
      throws IOException {
    try (var running = new RunningCommand(builder, input, OUTPUT_LIMIT_BYTES)) {
      return running
          .await(timeout)
          .orElseThrow(() -> new TimedOutException(builder.command().getFirst(), timeout));
    }
  }
}
