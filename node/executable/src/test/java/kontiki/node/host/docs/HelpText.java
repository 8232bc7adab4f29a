package kontiki.node.host.docs;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Converts picocli help texts to Markdown. It expands their variables itself, as if no environment
 * variable or system property were set, so that the result is the same on every machine.
 */
final class HelpText {
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\{(?:env|sys):[^:}]+(?::-([^}]*))?}");

  /** A quoted command, or a word that is a flag or contains characters that Markdown interprets. */
  private static final Pattern CODE =
      Pattern.compile(
          "(?<![\\w'])'([^']+)'(?!\\w)"
              + "|(?<![^\\s(])(--[a-z][\\w*-]*(?:=\\S*[\\w\\]])?|[^\\s(]*[*<~$\\[]([^\\s)]*[^\\s.,;:)])?)");

  private HelpText() {}

  /** Expands variables and format escapes. */
  static String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(match -> Matcher.quoteReplacement(Objects.toString(match.group(1), "")))
        .replace("./kontiki", "kontiki")
        .replace("%n", "\n")
        .replace("%%", "%")
        .replace("$${", "${");
  }

  /** Returns the lines as one line of Markdown. */
  static String prose(String... lines) {
    String text = expand(String.join(" ", lines)).replaceAll("\\s+", " ").strip();
    return CODE.matcher(text)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                "`" + (match.group(1) == null ? match.group(2) : match.group(1)) + "`"));
  }

  /** Returns the name of an option, or the label of a positional parameter. */
  static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }

  /** Returns the table row of an option or positional parameter. */
  static String row(ArgSpec argument) {
    String text = String.join(" ", argument.description());
    if (text.contains("${DEFAULT-VALUE}")) {
      Object value =
          argument.defaultValue() == null ? argument.initialValue() : argument.defaultValue();
      text = text.replace("${DEFAULT-VALUE}", String.valueOf(value));
    }
    if (text.contains("${COMPLETION-CANDIDATES}")) {
      text =
          text.replace(
              "${COMPLETION-CANDIDATES}", String.join(", ", argument.completionCandidates()));
    }
    boolean required = argument.isOption() && argument.required() && argument.group() == null;
    String description = (required ? "Required. " : "") + prose(text);
    return "| %s | %s |\n"
        .formatted(usage(argument).replace("|", "\\|"), description.replace("|", "\\|"));
  }

  private static String usage(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return "`" + argument.paramLabel() + "`";
    }
    String value = "";
    if (option.arity().max() > 0 && !option.typeInfo().isBoolean()) {
      value = (option.arity().min() == 0 ? "[=%s]" : " %s").formatted(option.paramLabel());
    }
    List<String> names = Arrays.asList(option.names());
    String text = names.stream().collect(Collectors.joining("`, `", "`", value + "`"));
    return option.negatable() ? text.replace("--no-", "--").replace("--", "--[no-]") : text;
  }
}
