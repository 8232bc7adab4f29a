package kontiki.node.setup.cli.componentflags;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Lets the API server, the controllers, the scheduler and the kubelet run with the command lines of
 * their Kubernetes counterparts. It converts Go's flag syntax to picocli's, and removes each {@link
 * UnimplementedFlag} with a warning or refuses it. Anything else is left for picocli to reject.
 */
public final class KubernetesFlagPreprocessor implements IParameterPreprocessor {
  private static final Set<String> COMMANDS =
      Set.of("apiserver", "controllers", "scheduler", "kubelet");

  private final String command;
  private final Consumer<String> warnings;

  private KubernetesFlagPreprocessor(String command, Consumer<String> warnings) {
    this.command = command;
    this.warnings = warnings;
  }

  /** Installs the preprocessor, if the command is one of the four. Warnings go to the log. */
  public static void install(CommandLine line) {
    install(
        line,
        warning -> LoggerFactory.getLogger(KubernetesFlagPreprocessor.class).warn("{}", warning));
  }

  /** Installs the preprocessor, if the command is one of the four. */
  public static void install(CommandLine line, Consumer<String> warnings) {
    if (COMMANDS.contains(line.getCommandName())) {
      line.getCommandSpec()
          .preprocessor(new KubernetesFlagPreprocessor(line.getCommandName(), warnings));
      // As in Kubernetes, the last occurrence of a repeated flag wins.
      line.setOverwrittenOptionsAllowed(true);
    }
  }

  @Override
  public boolean preprocess(
      Stack<String> arguments,
      CommandSpec spec,
      @Nullable ArgSpec argument,
      Map<String, Object> info) {
    Map<String, UnimplementedFlag> flags = new HashMap<>();
    UnimplementedFlag.of(command).forEach(flag -> flags.put(flag.name(), flag));
    List<String> kept = new ArrayList<>();
    try {
      // The first argument is on top of the stack.
      for (Iterator<String> rest = arguments.reversed().iterator(); rest.hasNext(); ) {
        translate(rest.next(), rest, flags, spec).ifPresent(kept::add);
      }
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    arguments.clear();
    arguments.addAll(kept.reversed());
    return false;
  }

  /** Returns the argument for picocli, if any. Takes a separate value from {@code rest}. */
  private Optional<String> translate(
      String argument,
      Iterator<String> rest,
      Map<String, UnimplementedFlag> flags,
      CommandSpec spec) {
    String[] parts = argument.replaceFirst("^-v(?=\\d)", "-v=").split("=", 2);
    String name = parts[0].equals("-v") ? "--v" : parts[0].replace('_', '-');
    String attached = parts.length == 1 ? null : parts[1];
    UnimplementedFlag flag = flags.get(name);
    OptionSpec option = spec.optionsMap().get(name);
    if (name.equals(FeatureGates.FLAG)) {
      FeatureGates.check(value(name, attached, rest)).forEach(warnings);
    } else if (flag != null) {
      flag.check(flag.isBoolean() ? booleanText(name, attached) : value(name, attached, rest))
          .ifPresent(warnings);
    } else if (option == null) {
      return Optional.of(argument);
    } else if (attached == null) {
      return Optional.of(name);
    } else {
      return Optional.of(
          name
              + "="
              + (option.typeInfo().isBoolean() && !attached.isEmpty()
                  ? booleanText(name, attached)
                  : attached));
    }
    return Optional.empty();
  }

  private static String value(String name, @Nullable String attached, Iterator<String> rest) {
    if (attached != null) {
      return attached;
    }
    String next = rest.hasNext() ? rest.next() : "--";
    // Go would take the next flag as the value, which would drop that flag unnoticed.
    if (next.startsWith("--")) {
      throw new IllegalArgumentException(name + " needs a value");
    }
    return next;
  }

  private static String booleanText(String name, @Nullable String attached) {
    return String.valueOf(attached == null || parseBoolean(name, attached));
  }

  /** Parses the spellings that Go accepts. */
  static boolean parseBoolean(String name, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> true;
      case "0", "f", "false" -> false;
      default -> throw new IllegalArgumentException(name + " must be true or false");
    };
  }
}
