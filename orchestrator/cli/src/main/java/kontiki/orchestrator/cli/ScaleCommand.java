package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.PatchType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl scale}: sets the replica count through the scale subresource. */
@Command(
    name = "scale",
    description = "Set the number of replicas of a workload.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl scale deployment/web --replicas=5",
      "  kontiki ctl scale rs web --current-replicas=3 --replicas=2"
    })
final class ScaleCommand extends AbstractCtlCommand {
  private static final int ANY = -1;
  private static final int MAX_ATTEMPTS = 10;

  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "TYPE NAME... | TYPE/NAME",
      description = "The workloads to scale.")
  private List<String> arguments = List.of();

  @Option(
      names = "--replicas",
      required = true,
      paramLabel = "N",
      description = "The new number of replicas.")
  private int replicas;

  @Option(
      names = "--current-replicas",
      paramLabel = "N",
      description = "Scale only if this is the current number of replicas.")
  private int currentReplicas = ANY;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (replicas < 0) {
      throw new IllegalArgumentException("--replicas must not be negative: " + replicas);
    }
    if (currentReplicas < ANY) {
      throw new IllegalArgumentException("--current-replicas must be -1 or greater");
    }
    try (CtlApiConnection session = cluster.open()) {
      List<ResourceArgument> targets = ResourceArgument.parse(session.discovery(), arguments);
      if (targets.getFirst().name().isEmpty()) {
        throw new IllegalArgumentException("specify the name of the object to scale");
      }
      List<CtlFetchedObject> objects = new ArrayList<>();
      forEach(targets, target -> objects.add(read(session, target)));
      // As in kubectl, a missing object is skipped, but one that cannot be scaled stops the
      // command.
      objects.forEach(object -> scale(session, object));
      return exitCode();
    }
  }

  /** Returns only the name if the user may use the scale subresource, but not read the object. */
  private CtlFetchedObject read(CtlApiConnection session, ResourceArgument target) {
    try {
      return CtlFetchedObject.get(session, target.resource(), target.requireName());
    } catch (ApiException e) {
      if (!e.isForbidden() || write.isClientDryRun() || write.printsObjects()) {
        throw e;
      }
      return new CtlFetchedObject(
          target.resource(), target.resource().newObject(target.requireName()));
    }
  }

  private void scale(CtlApiConnection session, CtlFetchedObject object) {
    String path = object.resource().path(session.namespace(), object.name()) + "/scale";
    JsonObject patch = JsonObject.of("spec", JsonObject.of("replicas", (long) replicas));
    JsonObject scaled = MergePatch.apply(object.json(), patch);
    for (int attempt = 1; ; attempt++) {
      if (currentReplicas != ANY) {
        patch.put("metadata", JsonObject.of("resourceVersion", checkedVersion(session.get(path))));
      }
      try {
        if (!write.isClientDryRun()) {
          session.send(
              "PATCH", path + write.query("kontiki"), PatchType.MERGE.contentType(), patch);
        }
        write.report(scaled, "scaled");
        return;
      } catch (ApiException e) {
        if (!e.isConflict() || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Returns the resource version at which the Scale has the expected number of replicas. */
  private @Nullable String checkedVersion(JsonObject scale) {
    long actual = scale.ensureObject("spec").integer("replicas", 0);
    if (actual != currentReplicas) {
      throw new IllegalArgumentException(
          "expected " + currentReplicas + " replicas, but there are " + actual);
    }
    return scale.stringAt("metadata", "resourceVersion");
  }
}
