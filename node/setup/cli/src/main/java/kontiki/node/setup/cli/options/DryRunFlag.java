package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.node.setup.host.system.Step;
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
    if (isSet) {
      Step.printAll(steps, out);
    } else {
      Step.runAll(steps);
    }
    return !isSet;
  }
}
