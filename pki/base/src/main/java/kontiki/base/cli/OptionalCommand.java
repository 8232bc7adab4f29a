package kontiki.base.cli;

import picocli.CommandLine.Model.CommandSpec;

/** Loads a subcommand whose module is left off some class paths. Stateless. */
public final class OptionalCommand {
  private OptionalCommand() {}

  /** Returns the command of the class, or, if the class is absent, a command that says so. */
  public static CommandSpec load(String className, String description) {
    try {
      return CommandSpec.forAnnotatedObject(Class.forName(className));
    } catch (ClassNotFoundException absent) {
      Runnable failure =
          () -> {
            throw new IllegalStateException(
                "this program does not include the command: use a full installation", absent);
          };
      CommandSpec spec = CommandSpec.wrapWithoutInspection(failure);
      spec.usageMessage().description(description);
      spec.parser().unmatchedArgumentsAllowed(true);
      return spec;
    }
  }
}
