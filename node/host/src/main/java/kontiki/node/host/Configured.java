package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.node.host.cluster.ComponentArguments;
import kontiki.node.host.configuration.KubeadmFile;
import kontiki.node.host.configuration.KubeadmKind;
import kontiki.node.host.configuration.Translation;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Re-runs a command that was given {@code --config}, with the file translated into flags. */
final class Configured {
  static final String FLAG = "--config";

  private Configured() {}

  /**
   * Runs the command with the file's settings. Flags on the command line override the file.
   *
   * @param kinds the document kinds that the command reads
   * @return the exit code
   * @throws IOException if the file is invalid; nothing has been run
   */
  static int run(CommandSpec spec, Path file, Set<KubeadmKind> kinds) throws IOException {
    Translation translation = KubeadmFile.read(file).translate(kinds);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    warnings(file, translation).forEach(err::println);
    ParseResult given = spec.commandLine().getParseResult();
    List<String> words = without(spec.root().commandLine().getParseResult().originalArgs(), FLAG);
    for (Translation.Flag flag : translation.flags()) {
      if (!isGiven(flag, given)) {
        words.addAll(flag.words());
      }
    }
    return Main.run(out, err, words.toArray(String[]::new));
  }

  private static boolean isGiven(Translation.Flag flag, ParseResult given) {
    if (flag.name().isEmpty()) {
      return given.hasMatchedPositional(0);
    }
    if (!given.hasMatchedOption(flag.name())) {
      return false;
    }
    // Component flags are overridden individually, by name.
    return !flag.name().endsWith("-arg")
        || given.matchedOption(flag.name()).stringValues().stream()
            .map(ComponentArguments::name)
            .anyMatch(ComponentArguments.name(flag.value())::equals);
  }

  /** Returns warnings about the ignored and unknown fields of a file. */
  static List<String> warnings(Path file, Translation translation) {
    List<String> warnings = new ArrayList<>();
    if (!translation.withoutMeaning().isEmpty()) {
      warnings.add(
          "warning: "
              + file
              + ": ignoring unsupported fields: "
              + String.join(", ", translation.withoutMeaning()));
    }
    if (!translation.unknown().isEmpty()) {
      warnings.add("warning: " + unknown(file, translation));
    }
    return warnings;
  }

  static String unknown(Path file, Translation translation) {
    return file
        + ": unknown fields (check the spelling): "
        + String.join(", ", translation.unknown());
  }

  private static List<String> without(List<String> words, String flag) {
    List<String> kept = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).equals(flag)) {
        i++;
      } else if (!words.get(i).startsWith(flag + "=")) {
        kept.add(words.get(i));
      }
    }
    return kept;
  }
}
