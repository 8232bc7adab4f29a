package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.cli.TextColumns;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.history.DeletedVolumeClient;
import kontiki.orchestrator.cli.history.DeletedVolumeClient.DeletedVolume;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki ctl claims}: lists PVCs with their pods, nodes and free space. */
@Command(
    name = "claims",
    description = {
      "List PVCs with their pods, nodes and free space.",
      "Also lists and purges the data that nodes keep for deleted PVCs."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl claims",
      "  kontiki ctl claims -A",
      "  kontiki ctl claims --deleted",
      "  kontiki ctl claims --purge data"
    })
final class PvcListCommand extends AbstractCtlCommand {
  @Option(
      names = {"-A", "--all-namespaces"},
      description = "List PVCs in all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = "--deleted",
      description = "List the deleted PVCs whose data is still kept, and until when.")
  private boolean deleted;

  @Option(
      names = "--purge",
      paramLabel = "NAME",
      description =
          "Permanently delete the kept data of the deleted PVCs with this name, or of this volume."
              + " With -A, NAME must be a volume.")
  private @Nullable String purge;

  @Override
  public Integer call() throws IOException {
    if (purge != null) {
      rejectAmbiguousFlags();
    }
    try (CtlApiConnection session = cluster.open()) {
      if (deleted || purge != null) {
        var client = new DeletedVolumeClient(session, allNamespaces ? "" : session.namespace());
        return purge == null ? listDeleted(client) : purge(client, purge);
      }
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

  private int listDeleted(DeletedVolumeClient client) {
    DeletedVolumeClient.Listing listing = client.list();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAMESPACE", "NAME", "VOLUME", "CAPACITY", "NODE", "DELETED", "KEPT UNTIL"));
    for (DeletedVolume each : listing.volumes()) {
      rows.add(
          List.of(
              each.namespace() + (each.isRestorable() ? "" : " (deleted)"),
              each.pvcName(),
              each.volume(),
              each.size(),
              each.node(),
              each.deleted(),
              each.expires()));
    }
    if (listing.volumes().isEmpty()) {
      err()
          .println(
              "No deleted PVCs found"
                  + (allNamespaces ? "" : " in " + client.namespace() + " namespace"));
    } else {
      rows.replaceAll(row -> row.subList(allNamespaces ? 0 : 1, row.size()));
      TextColumns.align(rows).forEach(out()::println);
      out().flush();
    }
    if (!listing.warning().isEmpty()) {
      err().println("Warning: " + listing.warning());
    }
    return 0;
  }

  private int purge(DeletedVolumeClient client, String name) {
    DeletedVolumeClient.Listing listing = client.list();
    List<DeletedVolume> selected =
        listing.volumes().stream()
            .filter(each ->
                each.volume().equals(name) || (!allNamespaces && each.pvcName().equals(name)))
            .toList();
    if (selected.isEmpty()) {
      throw allNamespaces && !NodeDisk.isHandle(name)
          ? usageError("with -A, --purge needs a volume from 'kontiki ctl claims --deleted -A'")
          : listing.notKept(name);
    }
    for (DeletedVolume each : selected) {
      client.purge(each);
      out().println("volume " + each.volume() + " of the PVC " + each.pvcName() + " purged");
      out().flush();
    }
    if (!listing.warning().isEmpty() && !selected.getFirst().volume().equals(name)) {
      throw new IllegalStateException(
          "other PVCs of this name may still have data, because " + listing.warning());
    }
    return 0;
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
