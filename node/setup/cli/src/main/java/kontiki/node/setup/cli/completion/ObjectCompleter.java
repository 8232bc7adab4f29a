package kontiki.node.setup.cli.completion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.client.KubeConfig;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/**
 * Looks up contexts, resource types and object names in the cluster that the command line selects.
 * A lookup that fails or exceeds the timeout returns nothing, because a message would garble the
 * line that the user is typing.
 */
record ObjectCompleter(PartialCommand command, Duration timeout) {
  /** Asks for metadata only, so that the data of Secrets is not transferred. */
  private static final String METADATA =
      "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json";

  private static final Set<String> ROLLED_OUT = Set.of("Deployment", "DaemonSet", "StatefulSet");
  private static final Set<String> EXPOSED =
      Set.of("Pod", "Service", "ReplicationController", "Deployment", "ReplicaSet");
  private static final Set<String> WITH_PODS =
      Set.of("Pod", "Service", "Deployment", "DaemonSet", "StatefulSet", "ReplicaSet", "Job");

  List<String> contexts() {
    return lookUp(() -> kubeconfig().load().contexts());
  }

  List<String> names(String type) {
    return query(server -> names(server, type));
  }

  /** Completes {@code TYPE/NAME}. */
  List<String> typesAndNames(String typed) {
    int slash = typed.indexOf('/');
    return slash < 0
        ? query(server -> types(server, typed, "/"))
        : prefixed(typed.substring(0, slash + 1), names(typed.substring(0, slash)));
  }

  /** Completes a positional parameter of {@code ctl}, according to the labels in its help. */
  List<String> arguments(String typed) {
    List<String> given = command.positionals();
    String labels = labels();
    List<String> values = new ArrayList<>();
    if (command.isUnder("ctl top")) {
      values.addAll(given.isEmpty() ? names(command.spec().name()) : List.of());
    } else if (labels.equals("NODE")) {
      values.addAll(names("nodes"));
    } else if (labels.contains("POD")) {
      values.addAll(given.isEmpty() ? podsOrWorkloads(typed) : List.of());
    } else if (labels.contains("TYPE") || labels.contains("pod/NAME")) {
      values.addAll(typeOrName(labels, given, typed));
    }
    values.removeAll(given);
    return values;
  }

  private String labels() {
    return command.spec().positionalParameters().stream()
        .map(ArgSpec::paramLabel)
        .collect(Collectors.joining(" "));
  }

  private List<String> podsOrWorkloads(String typed) {
    if (typed.contains("/")) {
      return typesAndNames(typed);
    }
    return query(server -> {
      List<String> pods =
          names(server, "pods").stream().filter(name -> name.startsWith(typed)).toList();
      return pods.isEmpty() ? types(server, typed, "/") : pods;
    });
  }

  private List<String> typeOrName(String labels, List<String> given, String typed) {
    boolean several = labels.contains("...");
    if (given.isEmpty()) {
      if (typed.contains("/") || labels.matches("\\w+/NAME")) {
        return typesAndNames(typed);
      }
      String earlier = typed.substring(0, typed.lastIndexOf(',') + 1);
      return prefixed(
          earlier, query(server -> types(server, typed.substring(earlier.length()), "")));
    }
    if (given.getFirst().contains("/")) {
      return several ? typesAndNames(typed) : List.of();
    }
    return several || given.size() == 1 ? names(given.getFirst()) : List.of();
  }

  /** Returns the containers of the pod or workload on the command line. */
  List<String> containers() {
    if (command.positionals().isEmpty()) {
      return List.of();
    }
    String target = command.positionals().getFirst();
    String[] parts = (target.contains("/") ? target : "pods/" + target).split("/", 2);
    return query(server -> {
      Resource resource = server.discovery().resolve(parts[0]).getFirst();
      JsonObject object = server.get(resource.path(server.namespace(), parts[1]));
      return Stream.of(object.object("spec"), object.objectAt("spec", "template", "spec"))
          .flatMap(Stream::ofNullable)
          .flatMap(pod ->
              Stream.of("initContainers", "containers").flatMap(key -> pod.objects(key).stream()))
          .map(container -> container.string("name", ""))
          .toList();
    });
  }

  /** Returns the plural names, or the short names if no plural begins with the typed text. */
  private List<String> types(CtlApiConnection server, String typed, String suffix) {
    Set<String> seen = new HashSet<>();
    List<String> plurals = new ArrayList<>();
    List<String> shortNames = new ArrayList<>();
    for (Resource resource : server.discovery().listableResources()) {
      boolean needsGroup = !seen.add(resource.plural()) || typed.contains(".");
      if (accepts(resource)) {
        plurals.add(resource.plural() + (needsGroup ? "." + resource.group() : ""));
        shortNames.addAll(resource.shortNames());
      }
    }
    return (plurals.stream().anyMatch(name -> name.startsWith(typed)) ? plurals : shortNames)
        .stream().filter(name -> !name.endsWith(".")).map(name -> name + suffix).toList();
  }

  /** Returns whether the command works on this resource type. */
  private boolean accepts(Resource resource) {
    if (command.isUnder("ctl rollout")) {
      return Set.of("pause", "resume").contains(command.spec().name())
          ? resource.kind().equals("Deployment")
          : ROLLED_OUT.contains(resource.kind());
    }
    return switch (command.spec().name()) {
      case "delete" -> resource.verbs().contains("delete");
      case "scale" -> resource.subresources().contains("scale");
      case "expose" -> EXPOSED.contains(resource.kind());
      case "logs", "exec", "port-forward", "why" -> WITH_PODS.contains(resource.kind());
      default -> true;
    };
  }

  private static List<String> names(CtlApiConnection server, String type) {
    List<Resource> resources = server.discovery().resolve(type);
    if (resources.size() > 1) {
      return List.of(); // A category, such as "all", takes no names.
    }
    return server
        .get(resources.getFirst().path(server.namespace()), METADATA)
        .objects("items")
        .stream()
        .flatMap(item -> Stream.ofNullable(item.stringAt("metadata", "name")))
        .toList();
  }

  private static List<String> prefixed(String prefix, List<String> values) {
    return values.stream().map(prefix::concat).toList();
  }

  private KubeconfigOptions kubeconfig() {
    return CommandLine.populateCommand(
        new KubeconfigOptions(),
        Stream.of("--kubeconfig", "--context", ClusterNames.FLAG)
            .flatMap(name -> command.option(name).map(value -> name + "=" + value).stream())
            .toArray(String[]::new));
  }

  private List<String> query(Function<CtlApiConnection, List<String>> request) {
    return lookUp(() -> {
      KubeConfig config = kubeconfig().load();
      String namespace =
          command.option("--namespace").filter(name -> !name.isEmpty()).orElse(config.namespace());
      try (var server = new CtlApiConnection(config, namespace, _ -> {})) {
        return request.apply(server);
      }
    });
  }

  /** Leaves out names that would be read as an option, such as a Role named {@code --all}. */
  private List<String> lookUp(Callable<List<String>> lookup) {
    var task = new FutureTask<>(lookup);
    Thread.ofPlatform().daemon().start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS).stream()
          .filter(name -> name.matches("(?!-)\\P{C}+"))
          .toList();
    } catch (ExecutionException | TimeoutException _) {
      return List.of();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return List.of();
    } finally {
      task.cancel(true);
    }
  }
}
