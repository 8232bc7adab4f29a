package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.VolumeSize;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.VolumeDisk;

/**
 * Chooses the node of each restored volume, and checks before any change that {@code --to-node} can
 * be honored and that the data fits. It changes nothing. Used once.
 */
final class TargetNodes {
  private final BackupContext context;
  private final VolumeOptions options;
  private final Map<String, Optional<VolumeDisk>> disks = new HashMap<>();
  private final SortedMap<String, VolumeSize> sizes = new TreeMap<>();
  private final Set<String> oldNodes = new TreeSet<>();

  TargetNodes(BackupContext context, VolumeOptions options) {
    this.context = context;
    this.options = options;
  }

  /** Returns the node for a copy that gets a new PV. */
  String place(VolumeCopy copy) throws IOException {
    String node = requested(copy.node()).orElse(copy.node());
    add(node, copy);
    return node;
  }

  /** Counts a copy that will be written on a node. */
  void add(String node, VolumeCopy copy) throws IOException {
    var _ = disk(node);
    sizes.merge(node, VolumeSize.of(copy), VolumeSize::plus);
  }

  /** Throws if {@code --to-node} asks to move kept data. */
  void pin(KeptData data) throws IOException {
    if (!requested(data.node()).orElse(data.node()).equals(data.node())) {
      throw new IOException(
          "nothing was changed, because --to-node cannot move the newer data of %s: omit that flag, or use --backup-volumes for the backup's data"
              .formatted(data));
    }
  }

  /**
   * Throws if {@code --to-node} asks to move an existing PV.
   *
   * @param savedOn the node that had the volume during the backup
   * @param advice what the user can do instead
   */
  void pin(JsonObject pv, String savedOn, String advice) throws IOException {
    String node = ClaimVolumes.nodeOf(pv);
    oldNodes.addAll(List.of(node, savedOn));
    String wanted = requested(options.nodes().containsKey(savedOn) ? savedOn : node).orElse(node);
    if (!wanted.equals(node)) {
      throw new IOException(
          "nothing was changed, because the PVC %s already has a volume on node %s, which --to-node cannot move to %s: %s. 'kontiki ctl move' moves a PVC with its current data"
              .formatted(pv.at("spec", "claimRef", "name"), node, wanted, advice));
    }
  }

  private Optional<String> requested(String oldNode) {
    oldNodes.add(oldNode);
    return Optional.ofNullable(options.nodes().getOrDefault(oldNode, options.nodes().get("")));
  }

  /** Returns whether the PV's directory is known to exist. */
  boolean hasDirectory(JsonObject pv) throws IOException {
    return disk(ClaimVolumes.nodeOf(pv))
        .filter(disk -> disk.volumes().contains(BackupPlan.handleOf(pv)))
        .isPresent();
  }

  /** Returns why a node would not keep the data that a copy replaces, or empty if it would. */
  Optional<String> whyReplacedDataIsLost(String node, VolumeCopy copy) throws IOException {
    return disk(node)
        .flatMap(disk ->
            disk.keepsDataFor().isPositive()
                ? VolumeSize.of(copy)
                    .shortage(disk.bytes(), disk.inodes())
                    .map(_ -> "disk pressure on node " + node + " may delete it at once")
                : Optional.of("node " + node + " keeps no replaced data"));
  }

  /** Returns empty for a node whose kubelet is not upgraded yet. */
  Optional<VolumeDisk> disk(String node) throws IOException {
    if (!disks.containsKey(node)) {
      var _ = new ClaimVolumes(context).requireNode(node);
      try {
        String path = ClusterApi.NODES + "/" + node + "/proxy/volumedisk";
        disks.put(node, Optional.of(VolumeDisk.of(context.api().get(path))));
      } catch (ApiException failed) {
        if (!failed.isNotFound()) {
          throw new IOException(
              "nothing was changed, because node %s does not report its free space: start it, or choose another with --to-node (%s)"
                  .formatted(node, ErrorText.of(failed)),
              failed);
        }
        disks.put(node, Optional.empty());
      }
    }
    return disks.getOrDefault(node, Optional.empty());
  }

  /**
   * Checks the flags and the free space, once all volumes have a node.
   *
   * @param toOtherNode the flags that put the data on another node
   */
  void check(String toOtherNode) throws IOException {
    for (var move : options.nodes().entrySet()) {
      var _ = new ClaimVolumes(context).requireNode(move.getValue());
      if (oldNodes.isEmpty()) {
        throw new IOException("--to-node has no effect, because there is no volume to restore");
      } else if (!move.getKey().isEmpty() && !oldNodes.contains(move.getKey())) {
        throw new IOException(
            "--to-node names the old node %s, but the volumes to restore were on %s"
                .formatted(move.getKey(), String.join(", ", oldNodes)));
      }
    }
    for (String node : options.checksSpace() ? sizes.keySet() : Set.<String>of()) {
      VolumeSize size = new VolumeSize(0, 0);
      for (var other : sizes.entrySet()) {
        if (shareDisk(node, other.getKey())) {
          size = size.plus(other.getValue());
        }
      }
      requireSpace(node, size, toOtherNode);
    }
  }

  private boolean shareDisk(String node, String other) throws IOException {
    return node.equals(other)
        || (context.nodes().localNodes().containsAll(List.of(node, other))
            && disk(node).map(VolumeDisk::id).equals(disk(other).map(VolumeDisk::id)));
  }

  private void requireSpace(String node, VolumeSize size, String toOtherNode) throws IOException {
    Optional<String> shortage =
        disk(node).flatMap(disk -> size.shortage(disk.bytes(), disk.inodes()));
    if (shortage.isPresent()) {
      throw new IOException(
          "nothing was changed, because node %s has too little free space: %s. Free some, or choose another node with %s. If sparse files make the data seem larger than it is, use --skip-space-check"
              .formatted(node, shortage.get(), toOtherNode));
    }
  }
}
