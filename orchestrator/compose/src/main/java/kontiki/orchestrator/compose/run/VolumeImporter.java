package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.translate.AnonymousVolumes;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;
import kontiki.orchestrator.compose.translate.VolumeTranslator;

/**
 * Copies Docker volumes to new PVCs. It replaces no data, {@code up} starts nothing on a partial
 * copy, and an interrupted import continues at the next call.
 */
public record VolumeImporter(ImageChecker checker, ComposeProject project, DockerVolumes docker) {
  /** The annotation of a PVC with the name of the Docker volume that its data came from. */
  private static final String SOURCE = "compose.kontiki.io/imported-from";

  private record Import(ProjectObject pvc, String volume, Path directory) {}

  /** Checks all volumes before it copies the first. */
  public void run(List<ServicePlan> plans) throws IOException, InterruptedException {
    Map<ServicePlan, List<Import>> imports = new LinkedHashMap<>();
    Set<String> seen = new HashSet<>();
    boolean found = false;
    for (ServicePlan plan : plans) {
      for (ProjectObject pvc : pvcs(plan)) {
        Optional<String> volume = dockerVolume(plan, pvc);
        if (volume.isEmpty() || !seen.add(pvc.name())) {
          continue;
        }
        if (!docker.names().contains(volume.get())) {
          checker.out().println(pvc.name() + ": Docker has no volume " + volume.get());
          continue;
        }
        found = true;
        if (needsCopy(pvc, volume.get())) {
          imports
              .computeIfAbsent(plan, _ -> new ArrayList<>())
              .add(new Import(pvc, volume.get(), DockerVolumes.directory(volume.get())));
        }
      }
    }
    if (!found) {
      throw new ComposeException(
          "Docker has no volume of the project %s; give the name that 'docker compose ls --all' shows with -p"
              .formatted(project.name()));
    }
    checker.client().ensureNamespace();
    for (Map.Entry<ServicePlan, List<Import>> each : imports.entrySet()) {
      copy(each.getKey(), each.getValue());
    }
  }

  private static List<ProjectObject> pvcs(ServicePlan plan) {
    return Stream.concat(plan.supporting().stream(), plan.external().stream())
        .filter(object -> object.kind() == ObjectKind.PVC)
        .toList();
  }

  private Optional<String> dockerVolume(ServicePlan plan, ProjectObject pvc) {
    String path = pvc.text("metadata", "annotations", AnonymousVolumes.PATH_ANNOTATION);
    if (!path.isEmpty()) {
      String number = String.valueOf(AnonymousVolumes.replica(pvc) + 1);
      return docker.anonymous().stream()
          .filter(one -> ObjectNames.dnsLabel(one.service()).equals(plan.name()))
          .filter(one -> one.number().equals(number) && one.path().equals(path))
          .map(DockerVolumes.Anonymous::name)
          .findFirst();
    }
    return project.model().get("volumes").entries().entrySet().stream()
        .filter(
            one -> VolumeTranslator.objectName(project, "volumes", one.getKey()).equals(pvc.name()))
        .map(one -> one.getValue().get("name").text())
        .findFirst();
  }

  private boolean needsCopy(ProjectObject pvc, String volume) {
    ProjectObject live = checker.client().find(pvc).orElse(null);
    if (live == null) {
      return true;
    }
    if (!live.text("metadata", "annotations", SOURCE).equals(volume)) {
      throw new ComposeException(
          "the PVC %s exists, so nothing was imported; if you do not need its data, delete it, for example with 'kontiki compose down --volumes'"
              .formatted(pvc.name()));
    }
    boolean incomplete = !live.text("metadata", "annotations", VolumeMigrator.INCOMPLETE).isEmpty();
    if (!incomplete) {
      checker.out().println(pvc.name() + ": was imported earlier, and is left unchanged");
    }
    return incomplete;
  }

  /** The pod has the service's node rules and volumes, so that the service can run on its node. */
  private void copy(ServicePlan plan, List<Import> imports)
      throws IOException, InterruptedException {
    ProjectClient client = checker.client();
    for (Import one : imports) {
      if (client.find(one.pvc()).isEmpty()) {
        ProjectObject pvc = VolumeMigrator.incomplete(one.pvc(), "docker");
        JsonObject metadata = pvc.json().ensureObject("metadata");
        metadata.ensureObject("annotations").put(SOURCE, one.volume());
        if (plan.external().contains(one.pvc())) {
          metadata.remove("labels");
        }
        client.create(pvc);
      }
    }
    new VolumePlacer(client).place(plan);
    try (CopyPod copier = new CopyPod(checker, ClusterFactsReader.nodeRules(plan))) {
      Map<String, String> paths = new HashMap<>();
      pvcs(plan).stream()
          .filter(pvc -> client.find(pvc).isPresent())
          .forEach(pvc -> paths.computeIfAbsent(pvc.name(), copier::mountPvc));
      copier.start();
      for (Import one : imports) {
        checker.out().println(one.pvc().name() + ": copying the Docker volume " + one.volume());
        send(one, copier, String.valueOf(paths.get(one.pvc().name())));
        // A container may have been started during the copy.
        var _ = DockerVolumes.directory(one.volume());
        VolumeMigrator.markComplete(client, one.pvc());
      }
    }
  }

  /** BusyBox reads large files and long names only in GNU tar's format. */
  private static void send(Import one, CopyPod copier, String target)
      throws IOException, InterruptedException {
    Process tar =
        new ProcessBuilder(
                "tar",
                "--format=gnu",
                "--numeric-owner",
                "-cf",
                "-",
                "-C",
                one.directory().toString(),
                ".")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (InputStream archive = tar.getInputStream()) {
      copier.run("import-volume", List.of(target), archive);
      archive.transferTo(OutputStream.nullOutputStream());
      if (tar.waitFor() != 0) {
        throw new ComposeException(
            "tar could not read all of %s; run this command as root".formatted(one.directory()));
      }
    } finally {
      tar.destroy();
    }
  }
}
