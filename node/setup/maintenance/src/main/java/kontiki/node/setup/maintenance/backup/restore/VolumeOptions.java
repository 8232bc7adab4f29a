package kontiki.node.setup.maintenance.backup.restore;

import java.util.Map;

/**
 * Where a restore puts volumes, and which data it gives them.
 *
 * @param nodes the new node for the volumes of each old one; the empty key stands for all
 * @param usesKeptVolumes whether the data that nodes keep of deleted PVCs is preferred
 */
public record VolumeOptions(Map<String, String> nodes, boolean usesKeptVolumes) {
  /** What a command without flags does. */
  public static final VolumeOptions DEFAULT = new VolumeOptions(Map.of(), false);
}
