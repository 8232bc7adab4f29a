package kontiki.base.cli;

import java.util.Optional;

/** A command that knows the arguments that it lacks, compared with the program that it replaces. */
public interface UnsupportedArguments {
  /** Returns the error message for an unknown option or subcommand, with what to use instead. */
  Optional<String> explainUnsupported(String argument);
}
