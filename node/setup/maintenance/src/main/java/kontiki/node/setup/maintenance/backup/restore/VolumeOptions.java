package kontiki.node.setup.maintenance.backup.restore;

import java.util.Map;
import java.util.Set;

/**
 * Where a restore puts volumes, and which data it gives them.
 *
 * @param nodes the new node for the volumes of each old one; the empty key stands for all
 * @param volumes kept volumes that the user has selected; they override the choice for their PVCs
 * @param checksSpace false to write even what seems not to fit
 */
public record VolumeOptions(
    Map<String, String> nodes, Choice choice, Set<String> volumes, boolean checksSpace) {
  /** What a command without flags does. */
  public static final VolumeOptions DEFAULT =
      new VolumeOptions(Map.of(), Choice.NEWEST, Set.of(), true);

  /** What a PVC gets if a node keeps newer data of it than the backup has. */
  public enum Choice {
    /** The newer data, if it is clearly that of the PVC in the backup. Otherwise it stops. */
    NEWEST,
    /** The user has named a backup, and so may want either. The restore stops. */
    UNDECIDED,
    /** The data that the namespace deleted last. */
    KEPT,
    BACKUP
  }
}
