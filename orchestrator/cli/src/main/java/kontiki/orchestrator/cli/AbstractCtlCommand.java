package kontiki.orchestrator.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of the commands that work with the objects of a cluster. */
@Command(mixinStandardHelpOptions = true)
public abstract class AbstractCtlCommand implements Callable<Integer> {
  @Spec protected CommandSpec spec = CommandSpec.create();
  @Mixin protected final CtlConnectionOptions cluster = new CtlConnectionOptions();

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
