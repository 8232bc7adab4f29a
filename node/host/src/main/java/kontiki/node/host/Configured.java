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

/** Runs a command that was given a configuration file again, with the flags that the file means. */
final class Configured {
  static final String FLAG = "--config";

  private Configured() {}

  /**
   * Does it. What the command line says itself counts, whatever the file says.
   *
   * @param kinds the documents that the command reads
   * @return the exit code
   * @throws IOException the file cannot be used; nothing was run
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
    // Flags of components are replaced one by one.
    return !flag.name().endsWith("-arg")
        || given.matchedOption(flag.name()).stringValues().stream()
            .map(ComponentArguments::name)
            .anyMatch(ComponentArguments.name(flag.value())::equals);
  }

  /** What a person should know of a file before it is used. */
  static List<String> warnings(Path file, Translation translation) {
    List<String> warnings = new ArrayList<>();
    if (!translation.withoutMeaning().isEmpty()) {
      warnings.add(
          "warning: "
              + file
              + ": these have no meaning here, and were left out: "
              + String.join(", ", translation.withoutMeaning()));
    }
    if (!translation.unknown().isEmpty()) {
      warnings.add("warning: " + unknown(file, translation));
    }
    return warnings;
  }

  static String unknown(Path file, Translation translation) {
    return file
        + ": nothing is known of these, which may be mistyped: "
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
