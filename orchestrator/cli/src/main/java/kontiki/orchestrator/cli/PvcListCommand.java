package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.cli.TextColumns;
import kontiki.base.cli.YesFlag;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.history.DeletedVolumeClient;
import kontiki.orchestrator.cli.history.DeletedVolumeClient.DeletedVolume;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki ctl claims}: lists PVCs with their pods, nodes, and used and free space. */
@Command(
    name = "claims",
    description = {
      "List PVCs with their pods, nodes, and used and free space.",
      "Also lists and purges the data that nodes keep of deleted PVCs, of moved ones, and of"
          + " volumes that a restore has replaced."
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
  private static final String UNKNOWN = "<unknown>";

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "List PVCs in all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = "--deleted",
      description = "List the deleted, moved and replaced data that is still kept, and until when.")
  private boolean deleted;

  @Option(
      names = "--purge",
      paramLabel = "NAME",
      description =
          "Permanently delete the kept data of the PVCs with this name, or of this volume."
              + " With -A, NAME must be a volume.")
  private @Nullable String purge;

  @Mixin private YesFlag yes = new YesFlag();

  @Override
  public Integer call() throws IOException {
    if (purge != null) {
      rejectAmbiguousFlags();
      if (purge.isBlank()) {
        throw usageError("--purge needs the name of a PVC or a volume");
      }
    } else if (yes.isSet()) {
      throw usageError("--yes needs --purge");
    }
    try (CtlApiConnection session = cluster.open()) {
      if (deleted || purge != null) {
        var client = new DeletedVolumeClient(session, allNamespaces ? "" : session.namespace());
        return purge == null ? listDeleted(client) : purge(client, purge);
      }
      String root =
          allNamespaces
              ? "/api/v1/"
              : "/api/v1/namespaces/" + ApiRequest.escape(session.namespace()) + "/";
      List<JsonObject> claims = list(session, root + "persistentvolumeclaims");
      if (claims.isEmpty()) {
        err()
            .println(
                "No PVCs found"
                    + (allNamespaces ? "" : " in " + session.namespace() + " namespace"));
        return 0;
      }
      CtlPvcUsageTable table = new CtlPvcUsageTable(volumes(session), list(session, root + "pods"));
      VolumeUsageList usage =
          VolumeUsageList.read(session, allNamespaces ? "" : session.namespace());
      table.addUsage(usage.volumes());
      usage.warning().ifPresent(warning -> err().println("Warning: " + warning));
      for (String node : table.nodesWithUnknownUsage()) {
        try {
          String path = "/api/v1/nodes/" + ApiRequest.escape(node) + "/proxy/stats/summary";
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
    DeletedVolumeClient.Listing listing = client.listWithMoved();
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "NAMESPACE", "NAME", "VOLUME", "CAPACITY", "NODE", "DELETED", "KEPT UNTIL", "REASON"));
    for (DeletedVolume each : listing.volumes()) {
      boolean isKnown = !each.pvcName().isEmpty();
      rows.add(
          List.of(
              isKnown ? each.namespace() + (each.isRestorable() ? "" : " (deleted)") : UNKNOWN,
              isKnown ? each.pvcName() : UNKNOWN,
              each.volume(),
              isKnown ? each.size() : UNKNOWN,
              each.node(),
              each.deleted(),
              each.expires().isEmpty() ? "purged" : each.expires(),
              each.reason()));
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

  private int purge(DeletedVolumeClient client, String name) throws IOException {
    DeletedVolumeClient.Listing listing = client.listWithMoved();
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
    new DataLoss(
            "the cluster of the context " + cluster.load().currentContext(),
            selected.stream().map(PvcListCommand::lossOf).toList(),
            new LastBackup.Absent(
                "unknown here; 'backup ls' on a control plane node lists the copies of each PVC"))
        .confirm(yes.isSet(), err());
    for (DeletedVolume each : selected) {
      client.purge(each);
      String owner = each.pvcName().isEmpty() ? "" : " of the PVC " + each.pvcName();
      out().println("volume " + each.volume() + owner + " purged");
      out().flush();
    }
    if (!listing.warning().isEmpty() && !selected.getFirst().volume().equals(name)) {
      throw new IllegalStateException(
          "other PVCs of this name may still have data, because " + listing.warning());
    }
    return 0;
  }

  private static DataLoss.Item lossOf(DeletedVolume data) {
    String owner =
        data.pvcName().isEmpty()
            ? "an unknown PVC"
            : "the PVC %s/%s (capacity %s)"
                .formatted(data.namespace(), data.pvcName(), data.size());
    return new DataLoss.Item(
        "%s of %s, %s at %s".formatted(data.volume(), owner, data.reason(), data.deleted()));
  }

  private static List<JsonObject> list(CtlApiConnection session, String path) {
    return PagedList.readAll(session, path, CtlApiConnection.JSON).objects("items");
  }

  /** Lists the PVs, if the user may. They give the nodes of unused PVCs of other classes. */
  private List<JsonObject> volumes(CtlApiConnection session) {
    try {
      return list(session, "/api/v1/persistentvolumes");
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      return List.of();
    }
  }
}
