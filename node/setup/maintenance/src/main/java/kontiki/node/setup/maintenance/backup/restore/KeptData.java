package kontiki.node.setup.maintenance.backup.restore;

import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.objects.volume.VolumeOwner;

/**
 * Data of a deleted PVC that a node still has: a deleted volume, or a PV with the reclaim policy
 * {@code Retain}. Immutable.
 *
 * @param claim the name of the PVC
 * @param item the volume as the API server lists it; empty for a PV
 * @param retainedPv empty for a deleted volume
 */
record KeptData(String claim, String volume, String node, JsonObject item, JsonObject retainedPv) {
  static KeptData ofDeleted(JsonObject item) {
    return new KeptData(
        item.stringOrEmpty("pvc", "metadata", "name"),
        item.stringOrEmpty("volume"),
        item.stringOrEmpty("node"),
        item,
        new JsonObject());
  }

  static KeptData ofRetained(JsonObject pv) {
    return new KeptData(
        pv.stringOrEmpty("spec", "claimRef", "name"),
        pv.stringOrEmpty("metadata", "name"),
        ClaimVolumes.nodeOf(pv),
        new JsonObject(),
        pv);
  }

  boolean isRetainedPv() {
    return !retainedPv.isEmpty();
  }

  /** Returns when the PVC was deleted, or an empty string for a PV. */
  String deleted() {
    return item.stringOrEmpty("deleted");
  }

  /**
   * Makes a deleted volume the directory of a new PV, as an administrator may for any namespace.
   */
  void moveTo(BackupContext context, JsonObject pv) {
    context
        .api()
        .put(
            "%s/%s/proxy/disks/%s/restore/%s"
                .formatted(
                    ClusterApi.NODES, node, BackupPlan.handleOf(pv), ApiRequest.escape(volume)),
            VolumeOwner.of(item).toJson());
    context
        .progress()
        .accept(
            "%s: took back %s/%s, as it was deleted at %s"
                .formatted(node, pv.at("spec", "claimRef", "namespace"), claim, deleted()));
  }

  @Override
  public String toString() {
    return "%s (volume %s on node %s, %s)"
        .formatted(
            claim, volume, node, isRetainedPv() ? "a retained PV" : "deleted at " + deleted());
  }
}
