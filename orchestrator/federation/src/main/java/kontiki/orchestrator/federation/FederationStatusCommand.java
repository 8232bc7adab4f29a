package kontiki.orchestrator.federation;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kontiki federation status}. */
@Command(
    name = "status",
    description = "Show the state of a rollout in each cluster.",
    footer = {"", "Example:", "  kontiki federation status shop"})
final class FederationStatusCommand extends AbstractFederationCommand {
  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The ManifestSet (default: all).")
  private @Nullable String name;

  @Override
  void run(ClusterClient hub) throws IOException {
    ManifestSetClient sets = new ManifestSetClient(hub);
    List<JsonObject> selected =
        name == null ? hub.list(ApiKind.MANIFEST_SET, "", "") : List.of(sets.get(name));
    out()
        .print(
            selected.isEmpty()
                ? "No ManifestSets found.\n"
                : selected.stream()
                    .map(set -> describe(set, sets.revisions(set)))
                    .collect(Collectors.joining("\n")));
  }

  private static String describe(JsonObject set, List<ManifestSet> revisions) {
    JsonObject status = set.objectOrEmpty("status");
    String message = status.stringOrEmpty("message");
    String phase =
        status.integer("observedGeneration", 0) == generation(set)
            ? status.stringOrEmpty("phase") + (message.isEmpty() ? "" : ": " + message)
            : "waiting for 'kontiki federation hub'";
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("CLUSTER", "WAVE", "REVISION", "STATE", "MESSAGE"));
    for (JsonObject cluster : status.objects("clusters")) {
      long revision = cluster.integer("revision", 0);
      rows.add(
          List.of(
              cluster.stringOrEmpty("name"),
              cluster.stringOrEmpty("wave"),
              revision == 0 ? "<none>" : Long.toString(revision),
              cluster.stringOrEmpty("state"),
              cluster.stringOrEmpty("message")));
    }
    String completed =
        revisions.reversed().stream()
            .map(each -> Long.toString(each.revision()))
            .collect(Collectors.joining(", "));
    return "%s, revision %d: %s\n%sCompleted revisions: %s\n"
        .formatted(
            name(set),
            generation(set),
            phase,
            new TableFormatter().align(rows),
            completed.isEmpty() ? "<none>" : completed);
  }
}
