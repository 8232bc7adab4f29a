package kontiki.base.cli;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;

/** The program's top-level command, through which one command can run another. */
public interface RootCommand {
  static RootCommand of(CommandSpec command) {
    return (RootCommand) command.root().userObject();
  }

  /** Runs a command line in this process, and returns its exit code. */
  int execute(PrintWriter out, PrintWriter err, String... arguments);
}
