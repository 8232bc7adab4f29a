package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A program to run. Immutable.
 *
 * @param activity what it does, such as "reading /backup", for messages
 * @param progress gets a line every ten seconds
 */
public record Command(
    List<String> words,
    Context context,
    Duration timeout,
    String activity,
    Consumer<String> progress) {
  public static final Duration NO_TIMEOUT = Duration.ofDays(365);

  /**
   * What the program gets besides its arguments.
   *
   * @param hiddenVariables a regular expression for the variables that it must not inherit
   * @param directory its working directory; null for the caller's
   * @param isConfined whether it sees that directory read-only, and can follow no link in it
   */
  public record Context(
      String input,
      Map<String, String> variables,
      String hiddenVariables,
      @Nullable Path directory,
      boolean isConfined) {
    static final Context INHERITED = new Context("", Map.of(), "", null, false);

    /** The input and the variables may be secret. */
    @Override
    public String toString() {
      return "Context[" + directory + "]";
    }
  }

  /** The program exited with an error. */
  public static final class FailedException extends IOException {
    private static final long serialVersionUID = 1;

    public FailedException(String message) {
      super(message);
    }
  }

  /** The outcome of a program. The host keeps only the start of a very long output. */
  public record Result(int exitCode, String output, String errors) {
    /** Throws unless the program exited with 0. */
    public Result require(String activity) throws FailedException {
      if (exitCode != 0) {
        throw new FailedException(
            activity
                + " failed: "
                + (errors.isBlank() ? "exit code " + exitCode : ErrorText.oneLine(errors)));
      }
      return this;
    }
  }

  public static Command of(List<String> words) {
    return new Command(words, Context.INHERITED, NO_TIMEOUT, words.getFirst(), _ -> {});
  }

  public Command withTimeout(Duration newTimeout) {
    return new Command(words, context, newTimeout, activity, progress);
  }

  /** Runs the program, and returns its output. Throws unless it exits with 0. */
  public String runOn(Host host) throws IOException {
    return host.run(this).require(activity).output();
  }
}
