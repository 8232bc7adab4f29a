package kontiki.orchestrator.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of the commands that work with the objects of a cluster. */
@Command(mixinStandardHelpOptions = true)
public abstract class AbstractCtlCommand implements Callable<Integer> {
  /** What a command does with one object. */
  @FunctionalInterface
  protected interface Action<T> {
    void run(T item) throws InterruptedException;
  }

  @Spec protected CommandSpec spec = CommandSpec.create();
  @Mixin protected final CtlConnectionOptions cluster = new CtlConnectionOptions();

  private boolean failed;

  /**
   * Runs an action for each item. As in kubectl, an item's error is printed and the others are
   * still processed. Losing the connection stops the command.
   */
  protected final <T> void forEach(Iterable<T> items, Action<T> action)
      throws InterruptedException {
    for (T item : items) {
      try {
        action.run(item);
      } catch (ApiException | IllegalArgumentException | IllegalStateException e) {
        if (e instanceof ApiException refused && refused.code() == 0) {
          throw e;
        }
        failed = true;
        out().flush();
        err().println("error: " + e.getMessage());
      }
    }
  }

  /**
   * Gets the objects of {@code TYPE [NAME...]} or {@code TYPE/NAME...}, and reports missing ones.
   */
  protected final List<CtlFetchedObject> find(
      CtlApiConnection session, List<String> arguments, @Nullable String selector)
      throws InterruptedException {
    List<CtlFetchedObject> found = new ArrayList<>();
    forEach(
        ResourceArgument.parse(session.discovery(), arguments, selector != null),
        target ->
            found.addAll(CtlFetchedObject.find(session, target, session.namespace(), selector)));
    return found;
  }

  /** Returns 1 if an action of {@link #forEach} has failed, or else 0. */
  protected final int exitCode() {
    return failed ? 1 : 0;
  }

  /**
   * For a command that deletes or overwrites. Other commands use the context's namespace for {@code
   * -n ""}, and the last value of a repeated flag, which may not be what the user meant.
   */
  protected final void rejectAmbiguousFlags() {
    for (OptionSpec flag : spec.commandLine().getParseResult().matchedOptions()) {
      List<String> values = flag.originalStringValues();
      if (flag.longestName().equals("--namespace") && values.contains("")) {
        throw usageError("--namespace is empty: specify one, or omit the flag");
      }
      if (!flag.isMultiValue() && Set.copyOf(values).size() > 1) {
        throw usageError(flag.longestName() + " has conflicting values: specify it only once");
      }
    }
  }

  protected final ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
