package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki ctl claims}: lists PVCs with their pods, nodes and free space. */
@Command(
    name = "claims",
    description = "List PVCs with their pods, nodes and free space.",
    footer = {"", "Examples:", "  kontiki ctl claims", "  kontiki ctl claims -A"})
final class PvcListCommand extends AbstractCtlCommand {
  @Option(
      names = {"-A", "--all-namespaces"},
      description = "List PVCs in all namespaces.")
  private boolean allNamespaces;

  @Override
  public Integer call() throws IOException {
    try (CtlApiConnection session = cluster.open()) {
      String root =
          allNamespaces
              ? "/api/v1/"
              : "/api/v1/namespaces/" + CtlApiConnection.urlEncode(session.namespace()) + "/";
      List<JsonObject> claims = list(session, root + "persistentvolumeclaims");
      if (claims.isEmpty()) {
        err()
            .println(
                "No PVCs found"
                    + (allNamespaces ? "" : " in " + session.namespace() + " namespace"));
        return 0;
      }
      CtlPvcUsageTable table = new CtlPvcUsageTable(volumes(session), list(session, root + "pods"));
      for (String node : table.nodes()) {
        try {
          String path =
              "/api/v1/nodes/" + CtlApiConnection.urlEncode(node) + "/proxy/stats/summary";
          table.addVolumeStats(session.get(path));
        } catch (ApiException e) {
          err().println("cannot get the volume stats of node " + node + ": " + e.getMessage());
        }
      }
      out()
          .print(
              TableFormatter.format(
                  table.build(claims),
                  new TableFormatter.Style(false, allNamespaces, false, true, "")));
      out().flush();
      return 0;
    }
  }

  private static List<JsonObject> list(CtlApiConnection session, String path) {
    return PagedList.readAll(session, path, CtlApiConnection.JSON).objects("items");
  }

  /** Lists the PVs. They are cluster-scoped, so the user may not be allowed to list them. */
  private List<JsonObject> volumes(CtlApiConnection session) {
    try {
      return list(session, "/api/v1/persistentvolumes");
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      err().println("cannot list PVs, so the nodes of unused PVCs are unknown: " + e.getMessage());
      return List.of();
    }
  }
}
