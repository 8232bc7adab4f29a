package kontiki.node.setup.cli.completion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.setup.cli.completion.Completion.Fallback;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.IpFamilyMode;
import kontiki.pki.ca.CertificateSet;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Finds the values of an option or a positional parameter by its name, label and type. */
record ValueCompleter(PartialCommand command, HostClusters clusters, ObjectCompleter objects) {

  /**
   * The values of arguments that are parsed as plain strings, by option name or label. Commands
   * share names, so each offers only the values that its own help text mentions.
   */
  static final Map<String, String> DOCUMENTED_VALUES =
      Map.ofEntries(
          Map.entry("--audit-log-format", "json"),
          Map.entry("--audit-log-mode", "batch blocking blocking-strict"),
          Map.entry("--authorization-mode", "Node RBAC AlwaysAllow Webhook"),
          Map.entry("--auto-compaction-mode", "periodic revision"),
          Map.entry("--bind-mounts", "host copy"),
          Map.entry("--builder", "docker podman buildah"),
          Map.entry("--cloud-provider", "external"),
          Map.entry("--for", "create delete condition= jsonpath="),
          Map.entry("--format", "yaml json"),
          Map.entry("--image-pull-policy", "Always IfNotPresent Never"),
          Map.entry("--initial-cluster-state", "new existing"),
          Map.entry("--log-format", "json console"),
          Map.entry("--log-level", "debug info warn error panic fatal"),
          Map.entry("--metrics-service", "kube-controller-manager kube-scheduler"),
          Map.entry("--order", "ASCEND DESCEND"),
          Map.entry("--output", "json yaml name wide jsonpath= jsonpath-file= custom-columns="),
          Map.entry("--processes", "shared separate"),
          Map.entry("--protocol", "TCP UDP SCTP"),
          Map.entry("--session-affinity", "None ClientIP"),
          Map.entry("--sort-by", "CREATE KEY MODIFY VALUE VERSION"),
          Map.entry("--target", "store cluster"),
          Map.entry("--tls-max-version", "TLS1.2 TLS1.3"),
          Map.entry("--tls-min-version", "TLS1.2 TLS1.3 VersionTLS12 VersionTLS13"),
          Map.entry("--type", "ClusterIP NodePort LoadBalancer"),
          Map.entry("--types", "Normal Warning"),
          Map.entry("--usages", "signing authentication"),
          Map.entry("--write-out", "simple fields json table protobuf"),
          Map.entry("DEFAULTS", "init-defaults join-defaults"));

  Completion ofOption(OptionSpec option, String typed) {
    boolean isList = !option.splitRegex().isEmpty() || option.longestName().equals("--contexts");
    String earlier = isList ? typed.substring(0, typed.lastIndexOf(',') + 1) : "";
    String last = typed.substring(earlier.length());
    List<String> values = new ArrayList<>(optionValues(option, last));
    values.removeAll(List.of(earlier.split(",")));
    return new Completion(values, fallback(option, last)).withPrefix(earlier);
  }

  private List<String> optionValues(OptionSpec option, String typed) {
    if (option.typeInfo().isBoolean()) {
      return option.arity().max() > 0 ? labelValues(option) : List.of();
    }
    return switch (option.longestName()) {
      case "--context", "--contexts" -> objects.contexts();
      case "--namespace", "--namespaces" -> objects.names("namespaces");
      case "--node" -> command.isUnder("ctl") ? objects.names("nodes") : List.of();
      case "--container" -> objects.containers();
      case ClusterNames.FLAG -> clusterNames();
      case "--dry-run" -> List.of("none", "client", "server");
      case "--proxy-mode" -> Stream.of(ProxyMode.values()).map(ProxyMode::flagValue).toList();
      case "--pod-network" ->
          Stream.of(PodNetworkMode.values()).map(PodNetworkMode::flagValue).toList();
      case "--ip-family" -> Stream.of(IpFamilyMode.values()).map(IpFamilyMode::flagValue).toList();
      default ->
          option.paramLabel().equals("TYPE/NAME")
              ? objects.typesAndNames(typed)
              : fixedValues(option, option.longestName());
    };
  }

  Completion ofPositional(String typed) {
    int index = command.positionals().size();
    for (PositionalParamSpec parameter : command.spec().positionalParameters()) {
      if (parameter.index().contains(index) && !parameter.hidden()) {
        return new Completion(positionalValues(parameter, typed), fallback(parameter, typed));
      }
    }
    return Completion.NONE;
  }

  private List<String> positionalValues(PositionalParamSpec parameter, String typed) {
    if (command.isUnder("ctl")) {
      return objects.arguments(typed);
    }
    String label = parameter.paramLabel();
    List<String> values = new ArrayList<>(fixedValues(parameter, label));
    if (command.isUnder("pki")) {
      for (CertificateSet set : CertificateSet.values()) {
        if (label.equals("SET[/NAME]")) {
          values.add(set.directory());
        }
        if (label.startsWith("SET/NAME") || label.equals("SET[/NAME]")) {
          values.addAll(certificates(set));
        }
      }
    }
    values.removeAll(command.positionals());
    return values;
  }

  private static List<String> fixedValues(ArgSpec argument, String key) {
    List<String> values = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(values::add);
      return values;
    }
    String help = String.join(" ", argument.description());
    for (String value : DOCUMENTED_VALUES.getOrDefault(key, "").split(" ", -1)) {
      String word =
          "(?<![\\w-])" + Pattern.quote(value) + (value.endsWith("=") ? "" : "(?![\\w-])");
      if (!value.isEmpty() && Pattern.compile(word).matcher(help).find()) {
        values.add(value);
      }
    }
    return values.isEmpty() ? labelValues(argument) : values;
  }

  /** Reads a label that lists the values, such as {@code json} or {@code l|s}. */
  private static List<String> labelValues(ArgSpec argument) {
    String label = argument.paramLabel();
    return label.matches("[a-z|]+") ? List.of(label.split("\\|")) : List.of();
  }

  private static Fallback fallback(ArgSpec argument, String typed) {
    String label = argument.paramLabel();
    if (label.equals("DIR")) {
      return Fallback.DIRECTORIES;
    }
    boolean file =
        argument.auxiliaryTypes()[0] == Path.class
            || label.matches("(.*[]|])?(FILE|ARCHIVE)\\b.*|\\[KEY=]PATH")
            || (label.endsWith("=FILE") && typed.contains("="))
            || typed.startsWith("jsonpath-file=");
    return file ? Fallback.FILES : Fallback.NONE;
  }

  private List<String> clusterNames() {
    try {
      return Stream.concat(clusters.active().stream(), clusters.stopped().stream())
          .filter(cluster -> cluster.slot().isNamed())
          .map(cluster -> cluster.slot().name())
          .toList();
    } catch (IOException _) {
      return List.of(); // The command itself reports the error.
    }
  }

  private List<String> certificates(CertificateSet set) {
    String root =
        command
            .option(ClusterNames.FLAG)
            .map(name -> clusters.namedRoot() + "/" + name + "/pki")
            .or(() -> command.option("--dir"))
            .orElse(command.findOption("--dir").orElseThrow().defaultValue());
    try (Stream<Path> files = Files.list(Path.of(root, set.directory()))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("(?!ca[.-])[\\w.:@-]+\\.crt"))
          .map(name -> set.directory() + "/" + name.replaceFirst("\\.crt$", ""))
          .toList();
    } catch (IOException _) {
      return List.of(); // A directory need not have every set.
    }
  }
}
