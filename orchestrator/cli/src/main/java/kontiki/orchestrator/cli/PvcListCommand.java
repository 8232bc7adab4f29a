package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl claims}: lists PVCs with their pods, nodes and free space. */
@Command(
    name = "claims",
    mixinStandardHelpOptions = true,
    description = "List PVCs with their pods, nodes and free space.",
    footer = {"", "Examples:", "  kontiki ctl claims", "  kontiki ctl claims -A"})
final class PvcListCommand implements Callable<Integer> {
  private static final String JSON = "application/json";

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private final CtlConnectionOptions cluster = new CtlConnectionOptions();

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
      PrintWriter err = spec.commandLine().getErr();
      if (claims.isEmpty()) {
        err.println(
            "No PVCs found" + (allNamespaces ? "" : " in " + session.namespace() + " namespace"));
        return 0;
      }
      CtlPvcUsageTable table =
          new CtlPvcUsageTable(volumes(session, err), list(session, root + "pods"));
      for (String node : table.nodes()) {
        try {
          String path =
              "/api/v1/nodes/" + CtlApiConnection.urlEncode(node) + "/proxy/stats/summary";
          table.addVolumeStats(session.get(path, JSON));
        } catch (ApiException e) {
          err.println("cannot get the volume stats of node " + node + ": " + e.getMessage());
        }
      }
      PrintWriter out = spec.commandLine().getOut();
      out.print(
          TableFormatter.format(
              table.build(claims),
              new TableFormatter.Style(false, allNamespaces, false, true, "")));
      out.flush();
      return 0;
    }
  }

  private static List<JsonObject> list(CtlApiConnection session, String path) {
    return session.get(path, JSON).objects("items");
  }

  /** Lists the PVs. They are cluster-scoped, so the user may not be allowed to list them. */
  private static List<JsonObject> volumes(CtlApiConnection session, PrintWriter err) {
    try {
      return list(session, "/api/v1/persistentvolumes");
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      err.println("cannot list PVs, so the nodes of unused PVCs are unknown: " + e.getMessage());
      return List.of();
    }
  }
}
