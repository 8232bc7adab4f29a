package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.BindMountLabeler;
import kontiki.orchestrator.compose.run.ClusterFactsReader;
import kontiki.orchestrator.compose.run.ImageChecker;
import kontiki.orchestrator.compose.run.ProjectApplier;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import kontiki.orchestrator.compose.run.ProjectRollout;
import kontiki.orchestrator.compose.run.ServiceTable;
import kontiki.orchestrator.compose.run.SharedNetworks;
import kontiki.orchestrator.compose.run.VolumeMigrator;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import kontiki.orchestrator.compose.translate.ServicePlan;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose up}: builds, applies and waits for a project. */
@Command(
    name = "up",
    description = "Create or update the services, wait for them, and print their addresses.",
    footer = {
      "",
      "Examples:",
      "  kontiki compose up",
      "  kontiki compose up web --no-build",
      "  kontiki compose up --pull always",
      "  kontiki compose up --no-deps --scale worker=3 worker",
      "  kontiki compose -f stack.yaml -p shop up --remove-orphans"
    })
final class ComposeUpCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final TranslationOptions translation = new TranslationOptions();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();
  @Mixin private final BuilderOptions builder = new BuilderOptions();
  @Mixin private final ImageConfigOption imageConfig = new ImageConfigOption();

  @Parameters(paramLabel = "SERVICE", description = "Only these services and their dependencies.")
  private List<String> services = List.of();

  @Option(
      names = {"-d", "--detach", "--wait"},
      description = "Wait, then leave the services running. This is always the case.")
  boolean[] detach = {};

  @Option(
      names = {"--quiet-pull", "--no-color", "-y", "--yes"},
      description =
          "Print no progress of layers and no colors, and ask nothing. This is always the case.")
  boolean[] unattended = {};

  @Option(
      names = "--build",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description = "Build the images of services that have 'build' (default: true).")
  private boolean build;

  @Option(names = "--no-deps", description = "Leave out the dependencies of the given services.")
  private boolean noDependencies;

  @Option(
      names = "--scale",
      paramLabel = "SERVICE=N",
      description = "Run N replicas of a service, until the next 'up'; can be repeated.")
  private Map<String, Integer> scales = Map.of();

  /** The override that --pull adds to each service. */
  private List<JsonObject> pullPolicy = List.of();

  @Option(
      names = "--remove-orphans",
      description = "Delete services that are no longer in the files.")
  private boolean removeOrphans;

  @Option(
      names = "--force-recreate",
      description =
          "Replace the pods of the given services, or of all, even if nothing has changed.")
  private boolean forceRecreate;

  @Option(
      names = {"-V", "--renew-anon-volumes"},
      description =
          "Like --force-recreate, but also give those services new, empty anonymous volumes. The"
              + " old ones are kept until 'down --volumes'.")
  private boolean renewVolumes;

  private boolean pullAll;

  @Option(
      names = "--pull",
      paramLabel = "POLICY",
      description =
          "'always' pulls the images first, and replaces the pods whose image has changed."
              + " 'missing' and 'never' replace pull_policy (default: policy, which follows it).")
  void pull(String policy) {
    if (!policy.matches("always|missing|never|policy")) {
      throw usageError("--pull must be always, missing, never or policy");
    }
    pullPolicy =
        policy.matches("missing|never") ? List.of(JsonObject.of("pull_policy", policy)) : List.of();
    pullAll = policy.equals("always");
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ComposeProject project = loader().load(services, !noDependencies, this::overrides);
    for (String service : scales.keySet()) {
      if (!project.services().containsKey(service)) {
        throw new ComposeException("--scale: no such service among the selected ones: " + service);
      }
    }
    try (ProjectClient client = connect(kubeconfig, project.name())) {
      boolean local = client.nodesAreLocal();
      BindMounts mode = local ? BindMounts.LOCAL : BindMounts.COPY;
      translation.seLinux |= client.hasSeLinuxNode();
      var checker =
          new ImageChecker(client, InstantSource.system(), timeout.duration(), out(), this::warn);
      var facts = new ClusterFactsReader(checker);
      // Translate first, so that errors appear before a long build.
      List<ServicePlan> plans =
          translate(
              facts.assume(project),
              translation.resolve(mode, Map.of(), LiveState.NONE),
              translation);
      Map<String, String> imageIds =
          build
              ? builder.build(project, project.services().keySet(), client, out(), false)
              : Map.of();
      LiveState live = client.liveState(servicesToRecreate(client, plans));
      var options = translation.resolve(mode, imageIds, live);
      Set<String> renewed = renewVolumes ? givenServices(plans) : Set.of();
      plans =
          translate(
              facts.read(project, plans, renewed, imageConfig.optional), options, translation);
      if (options.seLinux() && options.bindMounts() == BindMounts.LOCAL) {
        BindMountLabeler.label(project);
      }
      out().println("Applying the project to the namespace " + client.namespace());
      ProjectApplier applier = new ProjectApplier(client, plans);
      new VolumeMigrator(checker).migrate(applier, renewed);
      applier.prepare();
      new ProjectRemover(client, InstantSource.system(), timeout.duration(), out())
          .handleOrphans(project, removeOrphans, this::warn);
      new SharedNetworks(client, out(), this::warn).update(plans);
      Map<String, String> failures =
          new ProjectRollout(applier, InstantSource.system(), out()).run(timeout.duration());
      if (!failures.isEmpty()) {
        return report(project.name(), failures);
      }
      applier.prune();
      client.settingsNotApplied().forEach(this::warn);
      printAddresses(client, local ? List.of() : plans);
      return 0;
    }
  }

  private Set<String> servicesToRecreate(ProjectClient client, List<ServicePlan> plans)
      throws InterruptedException {
    Set<String> services =
        new HashSet<>(
            new ImageChecker(client, InstantSource.system(), timeout.duration(), out(), this::warn)
                .outdatedServices(plans, pullAll));
    if (forceRecreate || renewVolumes) {
      services.addAll(givenServices(plans));
    }
    return services;
  }

  private Set<String> givenServices(List<ServicePlan> plans) {
    return Set.copyOf(
        services.isEmpty()
            ? plans.stream().map(ServicePlan::name).toList()
            : services.stream().map(ObjectNames::dnsLabel).toList());
  }

  private List<JsonObject> scale(String name, ComposeNode service) {
    Integer replicas = scales.get(name);
    if (replicas == null) {
      return List.of();
    }
    if (replicas < 0 || service.get("deploy", "mode").is("global")) {
      throw usageError("--scale needs a number of at least 0, and a service that is not global");
    }
    return List.of(JsonObject.of("deploy", JsonObject.of("replicas", replicas)));
  }

  private List<JsonObject> overrides(String name, ComposeNode service) {
    return Stream.concat(pullPolicy.stream(), scale(name, service).stream()).toList();
  }

  /** The loopback ports of the services in {@code remote} may be on another host. */
  private void printAddresses(ProjectClient client, List<ServicePlan> remote) {
    out().println();
    ServiceTable.print(client, List.of(), out());
    for (ServicePlan plan : remote) {
      if (!plan.privatePorts().isEmpty()) {
        out()
            .printf(
                "To reach %1$s from another host than its node: kontiki ctl port-forward -n %2$s"
                    + " service/%1$s %3$s%n",
                plan.name(), client.namespace(), String.join(" ", plan.privatePorts()));
      }
    }
  }
}
