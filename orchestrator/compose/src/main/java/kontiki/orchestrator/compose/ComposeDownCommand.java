package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import kontiki.orchestrator.compose.run.SharedNetworks;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.VolumeGroups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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

  @Override
  public Integer call() throws IOException, InterruptedException {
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
        remover.removeVolumes(
            files
                .map(project -> new VolumeGroups(project).ofEnabledServices())
                .orElseGet(() -> Set.copyOf(remover.volumes())));
      }
      for (String name : remover.volumes()) {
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

  private static Set<String> enabledServices(ComposeProject project) {
    return project.services().keySet().stream()
        .map(ObjectNames::dnsLabel)
        .collect(Collectors.toSet());
  }
}
