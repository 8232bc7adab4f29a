package kontiki.orchestrator.federation;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.federation.api.ClusterClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of the subcommands that connect to one cluster and then exit. */
@Command(mixinStandardHelpOptions = true)
abstract class AbstractFederationCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  abstract void run(ClusterClient client) throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    try (ClusterClient client = new ClusterClient(kubeconfig.load())) {
      run(client);
      return 0;
    } finally {
      out().flush();
    }
  }

  final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  final void checkUsage(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
