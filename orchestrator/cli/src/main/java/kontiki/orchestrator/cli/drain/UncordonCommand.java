package kontiki.orchestrator.cli.drain;

import java.io.IOException;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import picocli.CommandLine.Command;

/** {@code kontiki ctl uncordon}. */
@Command(
    name = "uncordon",
    description = "Allow new pods on nodes again.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl uncordon kn1",
      "  kontiki ctl uncordon -l pool=spare"
    })
public final class UncordonCommand extends AbstractNodeCommand {
  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CtlApiConnection session = cluster.open()) {
      var _ = setUnschedulable(session, false);
      return exitCode();
    }
  }
}
