package kontiki.orchestrator.cli;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin for {@code --contexts}, which selects several clusters of a kubeconfig. */
public class ContextsOption {
  @Spec(Spec.Target.MIXEE)
  protected CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--contexts",
      paramLabel = "NAMES",
      description = "Use several kubeconfig contexts, separated by commas. '*' matches any text.")
  private @Nullable String patterns;

  public final boolean isGiven() {
    return patterns != null;
  }

  /** Returns the matching contexts in the order given, or all if the option is absent. */
  public final List<String> select(KubeConfig config) {
    if (patterns == null) {
      return config.contexts();
    }
    reject("--context");
    reject(ClusterNames.FLAG);
    Set<String> selected = new LinkedHashSet<>();
    for (String pattern : patterns.split(",", -1)) {
      String regex =
          Stream.of(pattern.strip().split("\\*+", -1))
              .map(Pattern::quote)
              .collect(Collectors.joining(".*"));
      List<String> matches =
          config.contexts().stream().filter(name -> name.matches(regex)).toList();
      if (matches.isEmpty()) {
        throw new ParameterException(
            spec.commandLine(),
            "--contexts: no context matches '%s'; the kubeconfig has %s"
                .formatted(pattern, config.contexts()));
      }
      selected.addAll(matches);
    }
    return List.copyOf(selected);
  }

  /** Throws a usage error if an option was given that does not work with several contexts. */
  final void reject(String option) {
    if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
      throw new ParameterException(spec.commandLine(), option + " cannot be used with --contexts");
    }
  }
}
