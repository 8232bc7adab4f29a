package kontiki.orchestrator.cli.modify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.ArgumentParser;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ObjectPatch;
import kontiki.orchestrator.cli.client.PodTemplates;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl set image}: changes the images of a pod or a pod template. */
@Command(
    name = "image",
    description = "Change the images of containers.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl set image deployment/web nginx=nginx:1.29",
      "  kontiki ctl set image cronjob backup '*=registry.example/backup:2'"
    })
final class SetImageCommand extends AbstractModifyCommand {
  private static final String EVERY_CONTAINER = "*";

  @Parameters(
      arity = "1..*",
      hideParamSyntax = true,
      paramLabel = "(TYPE NAME... | TYPE/NAME...) CONTAINER=IMAGE...",
      description = "The pods or workloads, and the new images. The container * stands for all.")
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Arguments given =
        split(arguments, AbstractModifyCommand::isChange, "deployment/web nginx=nginx:1.29");
    JsonObject images = ArgumentParser.pairs("the images", given.changes());
    if (images.has(EVERY_CONTAINER) && images.size() > 1) {
      throw usageError("* already stands for all containers: specify no others");
    }
    if (images.keys().stream().anyMatch(name -> images.string(name, "").isEmpty())) {
      throw usageError("an image is empty: specify CONTAINER=IMAGE");
    }
    try (CtlApiConnection session = cluster.open()) {
      List<CtlFetchedObject> objects = select(session, given.objects());
      // As in kubectl, nothing changes if one of the objects is missing.
      if (exitCode() == 0) {
        forEach(objects, object -> setImages(session, object, images));
      }
      return exitCode();
    }
  }

  /** kubectl then reports an update even if the images stay the same. */
  private static boolean hasUnsortedFinalizers(JsonObject object) {
    List<String> finalizers = object.objectOrEmpty("metadata").strings("finalizers");
    return !finalizers.equals(finalizers.stream().sorted().toList());
  }

  private void setImages(CtlApiConnection session, CtlFetchedObject object, JsonObject images) {
    JsonObject modified = object.json().deepCopy();
    JsonObject pod = PodTemplates.of(modified).objectOrEmpty("spec");
    if (pod.isEmpty() || !List.of("", "apps", "batch").contains(object.resource().group())) {
      throw new IllegalArgumentException(
          ObjectPrinter.name(modified) + " is not a pod or a built-in workload");
    }
    List<String> names = new ArrayList<>();
    for (String list : List.of("initContainers", "containers")) {
      for (JsonObject container : pod.objects(list)) {
        names.add(container.string("name", ""));
        container.putUnlessNull(
            "image", images.get(images.has(EVERY_CONTAINER) ? EVERY_CONTAINER : names.getLast()));
      }
    }
    ObjectPatch patch = ObjectPatch.of(object.json(), modified, object.json());
    if (!patch.isEmpty()
        || hasUnsortedFinalizers(modified)
        || hasUnsortedFinalizers(PodTemplates.of(modified))) {
      write.report(write.patch(session, object, patch), "image updated");
    }
    for (String name : images.keys()) {
      if (!name.equals(EVERY_CONTAINER) && !names.contains(name)) {
        throw new IllegalArgumentException(
            "%s has no container \"%s\", only %s"
                .formatted(ObjectPrinter.name(modified), name, String.join(", ", names)));
      }
    }
  }
}
