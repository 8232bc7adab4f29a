package kontiki.orchestrator.compose;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.cli.stream.ContainerStreams;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.BindMountLabeler;
import kontiki.orchestrator.compose.run.ClusterFactsReader;
import kontiki.orchestrator.compose.run.ImageChecker;
import kontiki.orchestrator.compose.run.OneOffContainer;
import kontiki.orchestrator.compose.run.ProjectApplier;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import kontiki.orchestrator.compose.run.ProjectRollout;
import kontiki.orchestrator.compose.run.ServicePod;
import kontiki.orchestrator.compose.run.SharedNetworks;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import kontiki.orchestrator.compose.translate.ServicePlan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose run}: runs a one-off container of a service. */
@Command(
    name = "run",
    description = {
      "Run a command in a new container of a service, and exit with its exit code.",
      "The service's dependencies are started first. Those that exist are not updated."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki compose run --rm web ./manage.py migrate",
      "  kontiki compose run --rm --no-deps --entrypoint sh web"
    })
final class ComposeRunCommand extends AbstractComposeCommand {
  /**
   * Leaves an attached client time to read the exit code, and cleans up after one that was killed.
   */
  private static final Duration DELETION_DELAY = Duration.ofHours(1);

  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final ProcessOptions process = new ProcessOptions();
  @Mixin private final TranslationOptions translation = new TranslationOptions();
  @Mixin private final BuilderOptions builder = new BuilderOptions();
  @Mixin private final ImageConfigOption imageConfig = new ImageConfigOption();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Option(names = "--rm", description = "Delete the container when it exits.")
  private boolean remove;

  @Option(
      names = "--quiet-pull",
      description = "Print no progress of layers. This is always the case.")
  boolean quietPull;

  @Option(names = "--no-deps", description = "Do not start the service's dependencies.")
  private boolean noDependencies;

  @Option(names = "--build", description = "Build images even if the nodes have them.")
  private boolean build;

  @Option(
      names = "--remove-orphans",
      description =
          "Delete services that are no longer in the files, and exited containers of 'run'.")
  private boolean removeOrphans;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of the container's Job (default: SERVICE-run-ID).")
  private @Nullable String name;

  @Option(names = "--entrypoint", paramLabel = "COMMAND", description = "Replace the entrypoint.")
  private @Nullable String entrypoint;

  @Option(
      names = {"-v", "--volume"},
      paramLabel = "SOURCE:TARGET",
      description = "Also mount a path, or a volume of the files.")
  private List<String> volumes = List.of();

  @Option(
      names = {"-p", "--publish"},
      paramLabel = "PORT:TARGET",
      description = "Publish a port.")
  private List<String> ports = List.of();

  @Option(
      names = {"-P", "--service-ports"},
      description = "Publish the service's ports.")
  private boolean servicePorts;

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The service.")
  private String service = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "Replaces the service's command.")
  private List<String> words = List.of();

  /** Whether the container stays when this command returns. */
  private boolean keep;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (servicePorts && !ports.isEmpty()) {
      throw usageError("--service-ports and --publish cannot be combined");
    }
    String job =
        ObjectNames.dnsLabel(
            name != null
                ? name
                : service + "-run-" + ObjectNames.hash(UUID.randomUUID().toString()));
    ComposeProject project =
        loader()
            .load(
                List.of(service),
                !noDependencies,
                (key, _) -> key.equals(service) ? overrides() : List.of())
            .withOneOff(service, job);
    try (ProjectClient client = connect(kubeconfig, project.name())) {
      ProjectRemover remover =
          new ProjectRemover(client, InstantSource.system(), timeout.duration(), err());
      if (removeOrphans) {
        remover.handleOrphans(project, true, this::warn);
      }
      if (remover.services().contains(job)
          || project.allServices().entries().keySet().stream()
              .map(ObjectNames::dnsLabel)
              .anyMatch(job::equals)) {
        throw new ComposeException("the name " + job + " is in use; choose another with --name");
      }
      return runAndCleanUp(project, client, job);
    }
  }

  /** A signal stops and deletes the container. */
  private int runAndCleanUp(ComposeProject project, ProjectClient client, String job)
      throws IOException, InterruptedException {
    Thread onSignal = new Thread(() -> delete(client, job));
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      return run(project, client, job);
    } finally {
      if (!keep) {
        delete(client, job);
      }
      try {
        Runtime.getRuntime().removeShutdownHook(onSignal);
      } catch (IllegalStateException shuttingDown) {
        onSignal.join(); // It needs the connection.
      }
    }
  }

  private int run(ComposeProject project, ProjectClient client, String job)
      throws IOException, InterruptedException {
    List<ServicePlan> plans = prepare(project, client);
    Map<String, String> failures =
        new ProjectRollout(new ProjectApplier(client, plans), InstantSource.system(), err())
            .runUntilApplied(job, timeout.duration());
    if (!failures.isEmpty()) {
      return report(project.name(), failures);
    }
    OneOffContainer container = new OneOffContainer(client, plans.getLast(), err()::println);
    ServicePod pod = container.awaitStart(timeout.duration());
    if (remove) {
      container.deleteAfter(process.detach ? Duration.ZERO : DELETION_DELAY);
    }
    // A lost connection or a closed pipe is no reason to stop a migration halfway.
    keep = true;
    if (process.detach) {
      out().println(pod.pod().name());
      return 0;
    }
    int code = container.attach(pod);
    keep = !remove;
    return code;
  }

  /** Applies all but the workloads, and returns the plans with the one-off container's last. */
  private List<ServicePlan> prepare(ComposeProject project, ProjectClient client)
      throws IOException, InterruptedException {
    boolean local = client.nodesAreLocal();
    translation.seLinux |= client.hasSeLinuxNode();
    var options =
        translation.resolve(local ? BindMounts.LOCAL : BindMounts.COPY, Map.of(), LiveState.NONE);
    Map<String, ProjectObject> existing = client.workloads();
    ImageChecker images =
        new ImageChecker(client, InstantSource.system(), timeout.duration(), err(), this::warn);
    var facts = new ClusterFactsReader(images);
    List<ServicePlan> drafts = translate(facts.assume(project), options, translation);
    for (String key : project.services().keySet()) {
      if (project.allServices().get(key, "build").isSet()
          && (key.equals(service) || !existing.containsKey(ObjectNames.dnsLabel(key)))
          && (build || (local && images.isMissing(project.image(key))))) {
        builder.build(project, List.of(key), client, err(), true);
      }
    }
    List<ServicePlan> plans =
        translate(facts.readForRun(project, drafts, imageConfig.optional), options, translation);
    if (options.seLinux() && options.bindMounts() == BindMounts.LOCAL) {
      BindMountLabeler.label(project);
    }
    // The command sees the end of its input when this client closes it.
    plans
        .getLast()
        .workload()
        .objects("spec", "template", "spec", "containers")
        .getFirst()
        .put("stdinOnce", process.stdin());
    if (!process.detach) {
      ContainerStreams.requestStartOnAttach(
          plans.getLast().workload().json().ensureObject("spec").ensureObject("template"));
    }
    List<ServicePlan> created =
        plans.stream().filter(plan -> !existing.containsKey(plan.name())).toList();
    new ProjectApplier(client, created).prepare();
    new SharedNetworks(client, err(), this::warn).update(created);
    return plans.stream()
        .map(plan ->
            existing.containsKey(plan.name())
                ? ServicePlan.ofExisting(existing.get(plan.name()), plan.startup())
                : plan)
        .toList();
  }

  private List<JsonObject> overrides() {
    JsonObject deploy =
        JsonObject.of("mode", "replicated-job", "replicas", 1)
            .put("restart_policy", null)
            .put("update_config", null);
    JsonObject first =
        JsonObject.of(
            "deploy", deploy, "restart", "no", "tty", process.tty(), "stdin_open", process.stdin());
    if (!servicePorts) {
      first.put("ports", null);
    }
    if (entrypoint != null) {
      first.put("entrypoint", entrypoint).put("command", null);
    }
    JsonObject second =
        JsonObject.of("environment", process.variables, "volumes", volumes, "ports", ports);
    second
        .putUnlessEmpty("command", words)
        .putUnlessEmpty("user", process.user)
        .putUnlessEmpty("working_dir", process.directory);
    return List.of(first, second);
  }

  private void delete(ProjectClient client, String job) {
    PrintWriter quiet = new PrintWriter(Writer.nullWriter());
    try {
      new ProjectRemover(client, InstantSource.system(), timeout.duration(), quiet)
          .removeServices(Set.of(job));
      new SharedNetworks(client, quiet, err()::println).update(List.of());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
