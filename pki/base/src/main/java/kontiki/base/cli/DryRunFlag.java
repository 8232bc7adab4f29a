package kontiki.base.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Option;

/** The flag {@code --dry-run} of a command that is a list of steps. */
public final class DryRunFlag {
  @Option(names = "--dry-run", description = "Print the steps and what they change, and run none.")
  private boolean isSet;

  public boolean isSet() {
    return isSet;
  }

  /** Runs the steps and returns true, or only prints them. */
  public boolean runOrPrint(List<Step> steps, PrintWriter out)
      throws IOException, InterruptedException {
    if (!isSet) {
      Step.runAll(steps);
    } else if (steps.isEmpty()) {
      out.println("There is nothing to do.");
    } else {
      out.println("Nothing was changed. Without --dry-run, these steps would run:");
      TextColumns.align(steps.stream().map(step -> List.of(step.name(), step.effect())).toList())
          .forEach(line -> out.println("  " + line));
    }
    return !isSet;
  }
}
