package kontiki.orchestrator.federation;

import static kontiki.orchestrator.federation.api.ObjectFields.label;
import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.StatusCondition;
import kontiki.orchestrator.federation.hub.MemberRegistry;
import kontiki.orchestrator.federation.hub.ProfileConditions;
import picocli.CommandLine.Command;

/** {@code kontiki federation clusters}. */
@Command(
    name = "clusters",
    description = "List the hub's members.",
    footer = {"", "Example:", "  kontiki federation clusters"})
final class FederationClustersCommand extends AbstractFederationCommand {
  @Override
  void run(ClusterClient hub) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("CLUSTER", "STATE", "VERSION", "POD CIDRS", "LABELS", "MESSAGE"));
    for (JsonObject profile : new ManifestSetClient(hub).profiles()) {
      JsonObject status = profile.objectOrEmpty("status");
      JsonObject health = StatusCondition.find(status, ProfileConditions.HEALTHY);
      boolean ready = health.stringOrEmpty("status").equals("True");
      String state =
          ready ? "Ready" : MemberRegistry.hasJoined(profile) ? "Unreachable" : "NotJoined";
      String labels =
          profile.objectOrEmpty("metadata", "labels").keys().stream()
              .filter(
                  key -> !key.equals(FederationNames.CLUSTER_LABEL) && !key.startsWith("x-k8s.io/"))
              .map(key -> key + "=" + label(profile, key))
              .collect(Collectors.joining(","));
      String message =
          (ready ? StatusCondition.find(status, ProfileConditions.UNIQUE_CIDRS) : health)
              .stringOrEmpty("message");
      rows.add(
          List.of(
              name(profile),
              state,
              status.stringOrEmpty("version", "kubernetes"),
              String.join(",", ProfileConditions.podCidrs(profile)),
              labels,
              message));
    }
    out().print(new TableFormatter().align(rows));
  }
}
