package kontiki.orchestrator.cli;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import kontiki.base.cli.ClusterNames;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Prepares the arguments of a command that has subcommands. Common flags that come before the
 * subcommand are moved after it, and a subcommand that only kubectl has is reported as such.
 */
public final class SubcommandPreprocessor implements IParameterPreprocessor {
  private static final List<String> FLAGS_WITH_VALUE =
      List.of(
          "-n", "--namespace", "--context", ClusterNames.FLAG, "--kubeconfig", "-o", "--output");

  /** The subcommands that only kubectl has, by parent command. */
  private static final Map<String, String> KUBECTL_ONLY =
      Map.of(
          "ctl",
          "alpha api-resources api-versions attach autoscale cluster-info completion config debug"
              + " diff explain kuberc kustomize options plugin proxy replace version",
          "create",
          "clusterrole cronjob cj ingress ing job poddisruptionbudget pdb priorityclass pc role"
              + " service svc serviceaccount sa token",
          "set",
          "env resources selector serviceaccount sa subject",
          "auth",
          "reconcile",
          "certificate",
          "deny",
          "apply",
          "edit-last-applied set-last-applied view-last-applied");

  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
    List<String> words = arguments.reversed();
    int at = subcommandIndex(words);
    if (at >= words.size()) {
      return false;
    }
    String subcommand = words.get(at);
    if (command.subcommands().containsKey(subcommand)) {
      Collections.rotate(words.subList(0, at + 1), 1);
    } else if (List.of(KUBECTL_ONLY.getOrDefault(command.name(), " ").split(" "))
        .contains(subcommand)) {
      throw kubectlOnly(
          command, command.name().equals("ctl") ? subcommand : command.name() + " " + subcommand);
    }
    return false;
  }

  /** Returns the index after the leading common flags, which may be past the end. */
  static int subcommandIndex(List<String> words) {
    int at = 0;
    while (at < words.size() && isMovable(words.get(at))) {
      at += FLAGS_WITH_VALUE.contains(words.get(at)) ? 2 : 1;
    }
    return at;
  }

  private static boolean isMovable(String word) {
    return word.matches("-[no].*|--dry-run(=.*)?|--verbose")
        || FLAGS_WITH_VALUE.contains(word.split("=", 2)[0]);
  }

  /** Returns the error for a command line that needs kubectl, such as {@code apply -k}. */
  static ParameterException kubectlOnly(CommandSpec command, String what) {
    return new ParameterException(
        command.commandLine(),
        "'" + what + "' is not part of 'kontiki ctl'; use 'kubectl " + what + "'");
  }
}
