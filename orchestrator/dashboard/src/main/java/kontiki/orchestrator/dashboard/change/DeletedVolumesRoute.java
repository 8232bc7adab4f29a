package kontiki.orchestrator.dashboard.change;

import java.util.List;
import kontiki.orchestrator.cli.history.DeletedVolumeClient;
import kontiki.orchestrator.cli.history.DeletedVolumeClient.DeletedVolume;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.dashboard.server.Parameters;

/** The route {@code deleted-volumes}: the PVCs whose data can be restored. Thread-safe. */
public record DeletedVolumesRoute(ClusterAccess cluster) {
  private static final int MAX_SHOWN = 200;

  public record DeletedVolumes(List<Item> volumes, String warning) {}

  record Item(
      Ref ref, String volume, String size, String deleted, String expires, boolean canRestore) {}

  public DeletedVolumes read(Parameters parameters) {
    String namespace = Target.checkNamespace(parameters.text("namespace"));
    if (!cluster.isKontiki()) {
      return new DeletedVolumes(List.of(), "");
    }
    var listing = new DeletedVolumeClient(cluster.api(), namespace).listIfAvailable();
    return new DeletedVolumes(
        listing.volumes().reversed().stream()
            .filter(volume -> volume.isRestorable() && !volume.isReplaced())
            .limit(MAX_SHOWN)
            .map(this::item)
            .toList(),
        listing.warning());
  }

  private Item item(DeletedVolume volume) {
    Target pvc =
        new Target(
            cluster.resources().resource("persistentvolumeclaims"),
            volume.namespace(),
            volume.pvcName());
    return new Item(
        pvc.ref(),
        volume.volume(),
        volume.size(),
        volume.deleted(),
        volume.expires(),
        AllowedActions.allowsUndo(cluster, pvc, false));
  }
}
