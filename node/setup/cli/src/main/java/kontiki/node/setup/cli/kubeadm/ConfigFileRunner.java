package kontiki.node.setup.cli.kubeadm;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.base.cli.RootCommand;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.node.setup.spec.ComponentArguments;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Re-runs a command that was given {@code --config}, with the file translated into flags. */
public final class ConfigFileRunner {
  public static final String FLAG = "--config";

  /** The document kinds that each command reads. */
  public static final Map<String, Set<KubeadmKind>> KINDS_BY_COMMAND =
      Map.of(
          "init", Set.of(KubeadmKind.INIT, KubeadmKind.CLUSTER), "join", Set.of(KubeadmKind.JOIN));

  private ConfigFileRunner() {}

  /**
   * Runs the command with the file's settings. Flags on the command line override the file.
   *
   * @return the exit code
   * @throws IOException if the file is invalid; nothing has been run
   */
  public static int run(CommandSpec spec, Path file, SkipSettingFlag skipped) throws IOException {
    Set<KubeadmKind> kinds = Objects.requireNonNull(KINDS_BY_COMMAND.get(spec.name()));
    FlagsFromKubeadmConfig translation = KubeadmFile.read(file).translate(kinds);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    Optional<String> refusal = check(file, translation, skipped, err);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
    ParseResult parsed = spec.commandLine().getParseResult();
    List<String> arguments =
        without(spec.root().commandLine().getParseResult().originalArgs(), FLAG);
    for (FlagsFromKubeadmConfig.Flag flag : translation.flags()) {
      if (!isGiven(flag, parsed)) {
        arguments.addAll(flag.arguments());
      }
    }
    return RootCommand.of(spec).execute(out, err, arguments.toArray(String[]::new));
  }

  private static boolean isGiven(FlagsFromKubeadmConfig.Flag flag, ParseResult parsed) {
    if (flag.name().isEmpty()) {
      return parsed.hasMatchedPositional(0);
    }
    if (!parsed.hasMatchedOption(flag.name())) {
      return false;
    }
    // Component flags are overridden individually, by name.
    return !flag.name().endsWith("-arg")
        || parsed.matchedOption(flag.name()).stringValues().stream()
            .map(ComponentArguments::name)
            .anyMatch(ComponentArguments.name(flag.value())::equals);
  }

  /**
   * Prints warnings about dropped fields. Returns an error if one may restrict access and is not
   * skipped.
   */
  public static Optional<String> check(
      Path file, FlagsFromKubeadmConfig translation, SkipSettingFlag skipped, PrintWriter err) {
    Consumer<String> warnings = warning -> err.println("warning: " + file + ": " + warning);
    if (!translation.ignored().isEmpty()) {
      warnings.accept("ignoring unsupported fields: " + String.join(", ", translation.ignored()));
    }
    return skipped.check(translation.refused(), warnings).map(error -> file + ": " + error);
  }

  private static List<String> without(List<String> arguments, String flag) {
    List<String> remaining = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      if (arguments.get(i).equals(flag)) {
        i++;
      } else if (!arguments.get(i).startsWith(flag + "=")) {
        remaining.add(arguments.get(i));
      }
    }
    return remaining;
  }
}
