package kontiki.base.cli;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    Optional<String> unsupported =
        command.userObject() instanceof UnsupportedArguments known
            ? known.explainUnsupported(word.replaceFirst("=.*", ""))
            : Optional.empty();
    if (unsupported.isPresent()) {
      return unsupported.get();
    }
    if (failure.isUnknownOption()) {
      return "unknown option '" + word.replaceFirst("=.*", "") + "'";
    }
    if (command.findOption("--filename") != null && word.matches(".*\\.(ya?ml|json)")) {
      return "unexpected argument '" + word + "'; did you mean '-f " + word + "'?";
    }
    if (command.subcommands().isEmpty() || !command.positionalParameters().isEmpty()) {
      return "unexpected argument '" + word + "'";
    }
    return unknownCommand(word, closest(word, command.subcommands().keySet()));
  }

  public static String unknownCommand(String word, Optional<String> suggestion) {
    return "unknown command '"
        + word
        + "'"
        + suggestion.map(name -> "; did you mean '" + name + "'?").orElse("");
  }

  /** Returns the candidate with the smallest edit distance, if that is at most 2. */
  public static Optional<String> closest(String name, Collection<String> candidates) {
    String best = "";
    int bestDistance = 3;
    for (String candidate : candidates) {
      int atLeast = Math.abs(name.length() - candidate.length());
      int distance = atLeast < bestDistance ? editDistance(name, candidate) : atLeast;
      if (distance < bestDistance) {
        bestDistance = distance;
        best = candidate;
      }
    }
    return best.isEmpty() ? Optional.empty() : Optional.of(best);
  }

  private static int editDistance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[b.length()];
  }
}
