package kontiki.orchestrator.cli.drain;

import java.io.IOException;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import picocli.CommandLine.Command;

/** {@code kontiki ctl cordon}. */
@Command(
    name = "cordon",
    description = "Keep new pods off nodes.",
    footer = {"", "Examples:", "  kontiki ctl cordon kn1", "  kontiki ctl cordon -l pool=spare"})
public final class CordonCommand extends AbstractNodeCommand {
  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CtlApiConnection session = cluster.open()) {
      var _ = setUnschedulable(session, true);
      return exitCode();
    }
  }
}
