package kontiki.node.host;

import java.util.List;
import kontiki.base.cli.ClusterNames;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Rejects the ways to select a cluster that picocli accepts because subcommands inherit options,
 * and then runs the command.
 */
record ClusterSelectionCheck(IExecutionStrategy next) implements IExecutionStrategy {
  /** These inherit the flag from {@code kv}, but work on files or on servers that they start. */
  static final List<String> WITHOUT_CLUSTER =
      List.of(
          "kontiki kv snapshot restore",
          "kontiki kv snapshot status",
          "kontiki kv backup list",
          "kontiki kv backup changes",
          "kontiki kv backup verify",
          "kontiki kv hashkv",
          "kontiki kv version");

  @Override
  public int execute(ParseResult parsed) {
    ParseResult last = parsed;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    for (String flag : List.of(ClusterNames.FLAG, "--data-dir")) {
      if (count(parsed, flag) > 1) {
        throw error(last, "option '" + flag + "' should be specified only once");
      }
    }
    if (count(parsed, ClusterNames.FLAG) > 0
        && WITHOUT_CLUSTER.contains(last.commandSpec().qualifiedName())) {
      throw error(last, "this command does not connect to a cluster: omit --cluster-name");
    }
    return next.execute(parsed);
  }

  /** Counts the flag before and after the subcommands' names. Picocli would use the last value. */
  private static int count(ParseResult parsed, String flag) {
    return (parsed.hasMatchedOption(flag) ? 1 : 0)
        + (parsed.hasSubcommand() ? count(parsed.subcommand(), flag) : 0);
  }

  private static ParameterException error(ParseResult command, String message) {
    return new ParameterException(command.commandSpec().commandLine(), message);
  }
}
