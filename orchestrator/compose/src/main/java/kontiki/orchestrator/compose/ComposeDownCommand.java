package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import kontiki.orchestrator.compose.run.ServiceStopper;
import kontiki.orchestrator.compose.run.SharedNetworks;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.VolumeGroups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose down}: deletes a project's services. */
@Command(
    name = "down",
    description = {
      "Delete the project's services. Its volumes and its namespace are kept.",
      "Only the enabled services of the files are deleted. With -p and without -f, no file is read,"
          + " and all services are."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki compose down",
      "  kontiki compose -p shop down --volumes"
    })
final class ComposeDownCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Option(
      names = {"-v", "--volumes"},
      description =
          "Also delete the volumes that 'up' created for these services. Nodes keep the data of the"
              + " default StorageClass for a time: see 'kontiki ctl claims --deleted'.")
  private boolean volumes;

  @Option(
      names = "--remove-orphans",
      description =
          "Also delete services that are no longer in the files, and the containers of 'run'.")
  private boolean removeOrphans;

  @Mixin private final GracePeriodOption grace = new GracePeriodOption();

  @Option(
      names = "--rmi",
      paramLabel = "local|all",
      description = "Only warns: each kubelet deletes unused images when its disk fills up.")
  void removeImages(String type) {
    if (!type.matches("local|all")) {
      throw usageError("--rmi must be local or all");
    }
    warn("--rmi deletes no images; each kubelet deletes unused ones when its disk fills up");
  }

  @Parameters(
      paramLabel = "SERVICE",
      description = "Only these services, and those that depend on them.")
  private List<String> named = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!named.isEmpty() && (volumes || removeOrphans)) {
      throw usageError(
          "--volumes and --remove-orphans apply to the whole project; name no service");
    }
    List<String> names = checkServices(named);
    Optional<ComposeProject> files = loadIfFiles();
    try (ProjectClient client =
        connect(kubeconfig, files.map(ComposeProject::name).orElseGet(this::projectName))) {
      ProjectRemover remover =
          new ProjectRemover(client, InstantSource.system(), timeout.duration(), out());
      Set<String> services = remover.services();
      if (services.isEmpty()) {
        out().println("The project " + client.project() + " has no services in the cluster.");
      }
      Set<String> orphans = files.map(remover::orphans).orElse(Set.of());
      Set<String> selected =
          new TreeSet<>(files.map(ComposeDownCommand::enabledServices).orElse(services));
      if (removeOrphans) {
        selected.addAll(orphans);
      }
      if (!names.isEmpty()) {
        selected.clear();
        selected.addAll(files.map(this::withDependents).orElse(names));
        selected.retainAll(services);
        services.retainAll(selected);
      }
      if (!volumes) {
        remover.checkVolumesAreMoved(selected);
      }
      if (grace.seconds().isPresent()) {
        List<ProjectObject> workloads =
            client.workloads().values().stream()
                .filter(one -> selected.contains(one.name()))
                .toList();
        workloads.forEach(workload -> grace.warnIfLonger(workload, this::warn));
        new ServiceStopper(client).stop(workloads, grace.seconds(), remover);
      }
      remover.removeImageChecks();
      remover.removeServices(selected);
      new SharedNetworks(client, out(), this::warn).update(List.of());
      services.removeAll(selected);
      for (String service : services) {
        out()
            .println(
                "The service "
                    + service
                    + " is kept, because "
                    + (orphans.contains(service)
                        ? "it is not in the files. Add --remove-orphans to delete it."
                        : "its profile is not enabled."));
      }
      if (volumes) {
        remover.removeAnonymousVolumes(selected);
        remover.removeVolumes(
            files
                .map(project -> new VolumeGroups(project).ofEnabledServices())
                .orElseGet(() -> Set.copyOf(remover.volumes())));
      }
      for (String name : names.isEmpty() ? remover.volumes() : List.<String>of()) {
        out()
            .println(
                "The volume "
                    + name
                    + " is kept"
                    + (volumes
                        ? ", because it is external, in use, or not a volume of the enabled"
                            + " services."
                        : ". Add --volumes to delete volumes."));
      }
      return 0;
    }
  }

  private List<String> withDependents(ComposeProject project) {
    List<String> found = new ArrayList<>(named);
    for (int i = 0; i < found.size(); i++) {
      String dependency = found.get(i);
      project
          .services()
          .forEach((name, service) -> {
            if (service.get("depends_on", dependency).isSet() && !found.contains(name)) {
              found.add(name);
            }
          });
    }
    return found.stream().map(ObjectNames::dnsLabel).toList();
  }

  private static Set<String> enabledServices(ComposeProject project) {
    return project.services().keySet().stream()
        .map(ObjectNames::dnsLabel)
        .collect(Collectors.toSet());
  }
}
