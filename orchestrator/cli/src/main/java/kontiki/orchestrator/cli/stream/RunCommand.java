package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.ArgumentParser;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.EmptyAsAbsent;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl run}: creates a pod from flags, and optionally attaches to it. */
@Command(
    name = "run",
    description = "Run an image in a pod.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl run web --image nginx --port 80",
      "  kontiki ctl run shell --image busybox --rm -it --restart Never -- sh",
      "  kontiki ctl run idle --image busybox --env MODE=test --command -- sleep 3600"
    })
public final class RunCommand extends AbstractCtlCommand {
  /** A registry, a repository, a tag and a digest, as in the OCI distribution specification. */
  private static final Pattern IMAGE =
      Pattern.compile(
          "([\\w.\\[\\]:-]+/)?[a-z0-9]([a-z0-9._/-]*[a-z0-9])?(:\\w[\\w.-]{0,127})?(@[\\w.+-]+:\\p{XDigit}{32,})?");

  /** The restart policies of a pod. */
  enum Restart {
    Always,
    OnFailure,
    Never
  }

  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME [-- ARGUMENT...]",
      description = "The pod's name, and the arguments of its container.",
      hideParamSyntax = true)
  private List<String> words = List.of();

  @Option(names = "--image", required = true, paramLabel = "IMAGE", description = "The image.")
  private String image = "";

  @Option(
      names = "--image-pull-policy",
      converter = EmptyAsAbsent.class,
      paramLabel = "POLICY",
      description = "Always, IfNotPresent or Never.")
  private @Nullable String pullPolicy;

  @Option(names = "--port", paramLabel = "PORT", description = "The container's port.")
  private @Nullable Integer port;

  @Option(names = "--env", paramLabel = "KEY=VALUE", description = "An environment variable.")
  private List<String> env = List.of();

  @Option(
      names = {"-l", "--labels"},
      paramLabel = "KEY=VALUE",
      description = "The pod's labels (default: run=NAME).")
  private List<String> labels = List.of();

  @Option(names = "--annotations", paramLabel = "KEY=VALUE", description = "An annotation.")
  private List<String> annotations = List.of();

  @Option(
      names = "--restart",
      paramLabel = "POLICY",
      description = "Always (default), OnFailure or Never.")
  private Restart restart = Restart.Always;

  @Option(
      names = "--command",
      description = "Use the arguments after -- as the command, replacing the entrypoint.")
  private boolean command;

  @Option(names = "--privileged", description = "Run a privileged container.")
  private boolean privileged;

  @Option(
      names = "--overrides",
      converter = EmptyAsAbsent.class,
      paramLabel = "JSON",
      description = "A merge patch to apply.")
  private @Nullable String overrides;

  @Option(
      names = {"-i", "--stdin"},
      description = "Attach, and pass standard input to the container.")
  private boolean stdin;

  @Option(
      names = {"-t", "--tty"},
      description = "With -i: allocate a terminal.")
  private boolean tty;

  @Option(names = "--attach", description = "Print the container's output (default: with -i).")
  private @Nullable Boolean attach;

  @Option(names = "--rm", description = "Delete the pod afterwards; needs -i or --attach.")
  private boolean remove;

  @Option(
      names = {"-q", "--quiet"},
      description = "Print only the container's output.")
  private boolean quiet;

  @Option(
      names = "--pod-running-timeout",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "How long to wait for the pod to start before attaching (default: 1m).")
  private Duration startTimeout = Duration.ofMinutes(1);

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean attaching = attach == null ? stdin : attach;
    validate();
    if (remove && !attaching) {
      throw new IllegalArgumentException("--rm needs an attached container: add -i or --attach");
    }
    if (attaching && write.isDryRun()) {
      throw new IllegalArgumentException("--dry-run cannot be used with -i or --attach");
    }
    JsonObject pod = ArgumentParser.override(pod(), overrides);
    if (!attaching) {
      write.create(cluster, ResourceDiscovery.PODS, pod);
      return 0;
    }
    List<JsonObject> containers = pod.ensureObject("spec").objects("containers");
    if (!containers.isEmpty() && containers.getFirst().bool("stdin")) {
      ContainerStreams.requestStartOnAttach(pod);
    }
    try (CtlApiConnection session = cluster.open()) {
      JsonObject created =
          write.create(session, ResourceDiscovery.PODS.path(session.namespace()), pod);
      AttachedPod attached =
          new AttachedPod(
              session, new CtlFetchedObject(ResourceDiscovery.PODS, created), this::notice);
      if (!remove) {
        return attached.run(startTimeout);
      }
      Thread onSignal = new Thread(attached::delete);
      Runtime.getRuntime().addShutdownHook(onSignal);
      try {
        return attached.run(startTimeout);
      } finally {
        attached.delete();
        notice("pod \"" + ManifestReader.name(created) + "\" deleted");
        attached.awaitDeletion();
      }
    }
  }

  private void validate() {
    if (!IMAGE.matcher(image).matches()) {
      throw new IllegalArgumentException(
          "invalid image name \"%s\": expected [HOST/]NAME[:TAG], with a lowercase NAME"
              .formatted(image));
    }
    if (pullPolicy != null && !pullPolicy.matches("Always|IfNotPresent|Never")) {
      throw usageError("--image-pull-policy must be Always, IfNotPresent or Never");
    }
    if (!startTimeout.isPositive()) {
      throw usageError("--pod-running-timeout must be greater than 0");
    }
    if (tty && !stdin) {
      throw new IllegalArgumentException("-i/--stdin is required for containers with -t/--tty");
    }
  }

  private JsonObject pod() {
    String name = words.getFirst();
    JsonObject pod = ResourceDiscovery.PODS.newObject(name);
    JsonObject metadata = pod.ensureObject("metadata");
    JsonObject given = ArgumentParser.labels("--labels", labels);
    metadata.put("labels", given.isEmpty() ? JsonObject.of("run", name) : given);
    if (!annotations.isEmpty()) {
      metadata.put("annotations", ArgumentParser.pairs("--annotations", annotations));
    }
    pod.ensureObject("spec")
        .put("containers", List.of(container(name)))
        .put("dnsPolicy", "ClusterFirst")
        .put("restartPolicy", restart.name());
    return pod.put("status", new JsonObject());
  }

  private JsonObject container(String name) {
    JsonObject container = JsonObject.of("name", name, "image", image);
    List<String> arguments = words.subList(1, words.size());
    container.putUnlessEmpty(command ? "command" : "args", arguments);
    for (String text : env) {
      Map.Entry<String, String> pair = ArgumentParser.pair("--env", text);
      JsonObject variable = JsonObject.of("name", pair.getKey());
      container
          .ensureList("env")
          .append(pair.getValue().isEmpty() ? variable : variable.put("value", pair.getValue()));
    }
    container.putUnlessNull("imagePullPolicy", pullPolicy);
    if (port != null) {
      container.put("ports", List.of(JsonObject.of("containerPort", port)));
    }
    if (privileged) {
      container.put("securityContext", JsonObject.of("privileged", true));
    }
    if (stdin) {
      container.put("stdin", true).put("stdinOnce", true);
    }
    if (tty) {
      container.put("tty", true);
    }
    return container.put("resources", new JsonObject());
  }

  private void notice(String line) {
    if (!quiet) {
      err().println(line);
    }
  }
}
