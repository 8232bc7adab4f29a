package kontiki.node.host.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import kontiki.kvstore.server.EtcdCommand;
import kontiki.kvstore.server.EtcdFlagCheck;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.node.host.CommandModel;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** A {@code kontiki} command line in a code block. It is parsed, and never run. */
record DocumentedCommand(List<String> arguments) {
  /**
   * A shell word (group 1), or something that ends a command: an operator, a redirection with its
   * file, a comment, or the explanation that follows an example in the help.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?:#|(?<=\\S) {2,}(?=[^\\s-])).*|\\$?\\(|\\d?[<>]+ ?[^\\s(]*|[|&;)\n]"
              + "|((?:'[^'\n]*'|\"[^\"\n]*\"|[^\\s|&;()<>$]|\\$(?!\\())+)");

  /** The words that may precede a program: a prompt, a wrapper with its flags, a variable. */
  private static final Pattern PREFIX = Pattern.compile("\\$|sudo|nsenter|env|exec|-.*|\\w+=.*");

  /** A value that the reader or the shell replaces. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\w+|[A-Z]+");

  private static final String ELLIPSIS = "...";

  static List<DocumentedCommand> findAll(String block) {
    List<DocumentedCommand> commands = new ArrayList<>();
    List<String> words = new ArrayList<>();
    String text = block.replaceAll(" *\\\\\n *", " ") + "\n";
    for (MatchResult token : TOKEN.matcher(text).results().toList()) {
      String word = token.group(1);
      if (word == null) {
        if (!words.isEmpty() && words.getFirst().matches("(.*/)?kontiki")) {
          commands.add(new DocumentedCommand(List.copyOf(words.subList(1, words.size()))));
        }
        words.clear();
      } else if (!words.isEmpty() || !PREFIX.matcher(word).matches()) {
        words.add(word.replaceAll("'([^']*)'|\"([^\"]*)\"", "$1$2"));
      }
    }
    return commands;
  }

  /** Returns the usage errors that the program would report. */
  List<String> errors() {
    String[] words =
        arguments.stream().filter(word -> !word.equals(ELLIPSIS)).toArray(String[]::new);
    try {
      CommandLine leaf =
          CommandModel.forArguments(words).parseArgs(words).asCommandLineList().getLast();
      if (leaf.getCommand() instanceof EtcdCommand etcd) {
        // The parser accepts any flag for etcd, and leaves the unknown ones to this check.
        var _ = EtcdFlagCheck.check(etcd);
      }
      return List.of();
    } catch (EtcdMemberStartException e) {
      return List.of(e.getMessage());
    } catch (ParameterException e) {
      boolean atPlaceholder = e.getValue() != null && PLACEHOLDER.matcher(e.getValue()).matches();
      return atPlaceholder ? unknownFlags(e.getCommandLine()) : List.of(e.getMessage());
    }
  }

  /** Checks only the flag names, for a command line whose parsing stopped at a placeholder. */
  private List<String> unknownFlags(CommandLine command) {
    return arguments.stream()
        .filter(word -> word.matches("--\\w.*"))
        .map(word -> word.replaceFirst("=.*", ""))
        .filter(flag -> command.getCommandSpec().findOption(flag) == null)
        .map(flag -> "Unknown option: " + flag)
        .toList();
  }

  @Override
  public String toString() {
    return "kontiki " + String.join(" ", arguments);
  }
}
