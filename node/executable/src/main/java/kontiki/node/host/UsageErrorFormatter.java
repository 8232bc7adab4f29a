package kontiki.node.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.host.cluster.HostClusters;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Describes a usage error in the terms of the help, without picocli's indexes and Java types. */
public final class UsageErrorFormatter {
  private static final String POSITIONAL =
      "positional parameter at index \\S+ \\((.*?)\\)(?=[: ]|$)";

  /** Regular expressions for picocli's messages and their replacements, applied in order. */
  private static final List<Map.Entry<String, String>> REWORDINGS =
      List.of(
          Map.entry("^Error: ", ""),
          Map.entry(POSITIONAL, "$1"),
          Map.entry("^(?:Invalid value|Value) for (?:option )*", "invalid value for "),
          Map.entry(
              "is not an? (?:int|long|short|byte)$", "is not a whole number, or is too large"),
          Map.entry("is not a (?:double|float)$", "is not a number"),
          Map.entry("is not a boolean$", "is not true or false"),
          Map.entry(
              "expected one of \\[(.*)] \\(case-\\w+\\) but was ('.*')$", "$2 is not one of $1"),
          Map.entry(
              "cannot convert ('.*') to .*Instant \\(.*",
              "$1 is not a time such as 2026-05-04T03:12:00Z"),
          Map.entry("cannot convert ('.*') to [\\w. ]+ \\(java[\\w.]+(?:: (.*))?\\)$", "$1: $2"),
          Map.entry("^Could not invoke .* with (.*) \\(java[\\w.]+(?:: (.*))?\\)$", "'$1': $2"),
          Map.entry("(?<=': )(.*) at index \\d+: .*", "$1"),
          Map.entry(" \\(while processing option: .*", ""));

  /** The options with which the various commands select a cluster. */
  private static final Set<String> CLUSTER_OPTIONS =
      Set.of("--name", "--cluster", "--context", "--data-dir", "--dir");

  /** The programs that users know, and the commands that replace them. */
  private static final Map<String, String> REPLACEMENTS =
      Map.of("kubectl", "ctl", "etcdctl", "kv", "etcdutl", "kv", "docker-compose", "compose");

  private UsageErrorFormatter() {}

  /** Returns the message on one line, without the prefix. */
  public static String text(ParameterException failure) {
    if (failure instanceof UnmatchedArgumentException unmatched
        && !unmatched.getUnmatched().isEmpty()) {
      return unmatched(unmatched);
    }
    String message = ErrorFormatter.text(failure);
    for (Map.Entry<String, String> rewording : REWORDINGS) {
      message = message.replaceFirst(rewording.getKey(), rewording.getValue());
    }
    return message;
  }

  private static String unmatched(UnmatchedArgumentException failure) {
    CommandSpec command = failure.getCommandLine().getCommandSpec();
    String word = failure.getUnmatched().getFirst();
    if (failure.isUnknownOption()) {
      String name = word.replaceFirst("=.*", "");
      Optional<String> hint =
          CLUSTER_OPTIONS.contains(name) ? clusterOption(command) : Optional.empty();
      return "unknown option '"
          + name
          + "'"
          + hint.map("; select a cluster with "::concat).orElse("");
    }
    if (command.subcommands().isEmpty() || !command.positionalParameters().isEmpty()) {
      return "unexpected argument '" + word + "'";
    }
    return unknownCommand(word, CommandTable.closest(word, command.subcommands().keySet()));
  }

  private static Optional<String> clusterOption(CommandSpec command) {
    String directory = HostClusters.LOCAL.namedRoot() + "/NAME";
    if (command.optionsMap().containsKey("--context")) {
      return Optional.of("--context kontiki-NAME");
    }
    return Optional.ofNullable(
        switch (command.qualifiedName().replaceFirst("^\\S+ (\\S+).*", "$1")) {
          case "pki" -> command.findOption("--dir") == null ? null : "--dir " + directory + "/pki";
          case "kv" -> "--data-dir " + directory;
          case "image" -> "--cluster NAME";
          case "up", "down", "status", "doctor", "backup", "upgrade", "secrets", "registry" ->
              command.findOption("--name") == null ? null : "--name NAME";
          default -> null;
        });
  }

  /** Describes an unknown top-level command, which may be one of {@code ctl} or {@code kv}. */
  static String unknownCommand(String word) {
    return unknownCommand(
        word,
        Optional.ofNullable(REPLACEMENTS.get(word))
            .or(() -> subcommand("ctl", word))
            .or(() -> subcommand("kv", word))
            .or(() ->
                CommandTable.closest(
                    word, CommandTable.ENTRIES.stream().map(CommandTable.Entry::name).toList())));
  }

  private static Optional<String> subcommand(String parent, String word) {
    var command = CompletionCommand.model(List.of(parent)).subcommands().get(parent);
    return Optional.ofNullable(command)
        .filter(one -> one.getSubcommands().containsKey(word))
        .map(_ -> parent + " " + word);
  }

  private static String unknownCommand(String word, Optional<String> suggestion) {
    return "unknown command '"
        + word
        + "'"
        + suggestion.map(name -> "; did you mean '" + name + "'?").orElse("");
  }
}
