package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.objects.volume.NodeDisk;

/**
 * A pod's use of a volume on the node's disk. It is on record from before the volume is mounted
 * until after it is unmounted, also across restarts.
 *
 * @param requestedBytes the volume's capacity, or 0 while it is being mounted
 */
public record NodeDiskUse(String podUid, String handle, long requestedBytes) {
  /** Reads the uses of all pods from the kubelet's root directory. */
  public static List<NodeDiskUse> list(Path rootDir) throws IOException {
    CsiDirectoryLayout layout = new CsiDirectoryLayout(rootDir);
    List<NodeDiskUse> uses = new ArrayList<>();
    for (CsiDirectoryLayout.PodVolume each : layout.podVolumes()) {
      CsiVolumeData.read(layout.of(each).data())
          .filter(data -> data.get(CsiVolumeData.DRIVER).equals(NodeDisk.DRIVER))
          .ifPresent(data -> {
            String size = data.get(CsiVolumeData.CAPACITY);
            long bytes = size.isEmpty() ? 0 : Quantity.parse(size).units();
            uses.add(new NodeDiskUse(each.uid(), data.get(CsiVolumeData.HANDLE), bytes));
          });
    }
    return uses;
  }
}
