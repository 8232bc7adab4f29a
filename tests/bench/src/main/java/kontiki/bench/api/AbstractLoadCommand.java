package kontiki.bench.api;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.client.KubeConfig;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of the commands that put load on a cluster, which the user must confirm. */
@Command(mixinStandardHelpOptions = true)
public abstract class AbstractLoadCommand implements Callable<Integer> {
  private static final int EXIT_NOT_CONFIRMED = 2;

  @Spec protected CommandSpec spec = CommandSpec.create();
  @Mixin protected KubeconfigOptions kubeconfig = new KubeconfigOptions();

  /** Prints what the command would do, and returns the exit code for a missing {@code --yes}. */
  protected final int notConfirmed(String action) {
    spec.commandLine().getErr().println("error: this " + action + ": confirm with --yes");
    return EXIT_NOT_CONFIRMED;
  }

  final int writesNotConfirmed(KubeConfig config) {
    return notConfirmed(
        "writes to " + config.server() + ", in a temporary namespace that is deleted afterwards");
  }

  protected final void printLine(String format, Object... arguments) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }

  /** Returns a progress reporter for a command that works in a temporary namespace. */
  protected static ProgressReporter newProgressReporter() {
    return new ProgressReporter(
        System.console() != null,
        true,
        Duration.ofSeconds(60),
        "its namespace may not have been deleted");
  }
}
