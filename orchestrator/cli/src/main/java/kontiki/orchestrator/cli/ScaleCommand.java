package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceArgument;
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
  private @Nullable Integer currentReplicas;

  @Override
  public Integer call() throws IOException {
    if (replicas < 0) {
      throw new IllegalArgumentException("--replicas must not be negative: " + replicas);
    }
    try (CtlApiConnection session = cluster.open()) {
      for (ResourceArgument target : ResourceArgument.parse(session.discovery(), arguments)) {
        String name =
            target
                .name()
                .orElseThrow(
                    () -> new IllegalArgumentException("specify the name of the object to scale"));
        String path = target.resource().path(session.namespace(), name) + "/scale";
        if (currentReplicas != null) {
          checkCurrent(session, path);
        }
        JsonObject patch = JsonObject.of("spec", JsonObject.of("replicas", (long) replicas));
        boolean read = write.isClientDryRun() || write.printsObjects();
        JsonObject object =
            read
                ? CtlFetchedObject.get(session, target.resource(), name).json()
                : target.resource().newObject(name);
        if (!write.isClientDryRun()) {
          session.send(
              "PATCH", path + write.query("kontiki"), PatchType.MERGE.contentType(), patch);
        }
        write.report(MergePatch.apply(object, patch), "scaled");
      }
      return 0;
    }
  }

  private void checkCurrent(CtlApiConnection session, String path) {
    Long replicaCount = session.get(path).integerAt("spec", "replicas");
    long actual = replicaCount == null ? 0 : replicaCount;
    if (currentReplicas != null && actual != currentReplicas) {
      throw new IllegalArgumentException(
          "expected " + currentReplicas + " replicas, but there are " + actual);
    }
  }
}
