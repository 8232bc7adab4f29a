package kontiki.node.kubelet.usage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.volume.DiskPart;

/**
 * Says what fills each of the node's file systems, for {@code GET /diskusage}. Thread-safe.
 *
 * @param directories those whose size is read on request, by what they have
 */
public record DiskUsageReporter(
    VolumeUsageTracker volumes,
    VolumeDiskReporter volumeDisk,
    CriRuntime runtime,
    Map<DiskPart, List<Path>> directories) {
  /** Bounds the time of a request. These directories have far fewer files. */
  private static final int MAX_FILES = 100_000;

  /** Where containerd has the compressed layers, beside the directory of the unpacked ones. */
  private static final String CONTENT_STORE = "io.containerd.content.v1.content";

  /**
   * Returns the measured volumes, and the file systems with that of the volumes first.
   *
   * @param isAll false leaves out what is not on the disk of the volumes, or is not a volume
   */
  public JsonObject report(boolean isAll) throws IOException {
    Filesystems disks = new Filesystems();
    JsonArray items = new JsonArray();
    disks.add(volumeDisk.disks(), DiskPart.VOLUMES, 0);
    for (VolumeUsageTracker.Reading each : volumes.readAll()) {
      disks.add(volumeDisk.disks(), DiskPart.VOLUMES, each.usage().bytes());
      items.add(
          JsonObject.of("volume", each.handle(), "usedBytes", each.usage().bytes())
              .put("usedInodes", each.usage().inodes())
              .put("measured", Timestamps.format(each.time()))
              .put("limited", each.isLimited()));
    }
    if (isAll) {
      disks.add(volumeDisk.disks(), DiskPart.KEPT, volumes.keptBytes());
      for (FilesystemUsage images : runtime.imageFilesystems()) {
        Path unpacked = Path.of(images.getFsId().getMountpoint());
        disks.add(unpacked, DiskPart.IMAGES, images.getUsedBytes().getValue());
        disks.measure(unpacked.resolveSibling(CONTENT_STORE), DiskPart.IMAGES);
      }
      for (var part : directories.entrySet()) {
        for (Path directory : part.getValue()) {
          disks.measure(directory, part.getKey());
        }
      }
    }
    return JsonObject.of(
        "volumes", items, "filesystems", JsonArray.copyOf(List.copyOf(disks.byDevice.values())));
  }

  /**
   * The file systems in the order in which they were first named, so that of the volumes is first.
   */
  private static final class Filesystems {
    private final Map<Object, JsonObject> byDevice = new LinkedHashMap<>();

    void measure(Path directory, DiskPart part) throws IOException {
      if (Files.exists(directory)) {
        Path real = directory.toRealPath();
        add(real, part, DiskUsage.of(real, soFar -> soFar.inodes() < MAX_FILES).bytes());
      }
    }

    void add(Path directory, DiskPart part, long bytes) throws IOException {
      if (Files.notExists(directory)) {
        return;
      }
      Object device = Files.getAttribute(directory, "unix:dev");
      JsonObject disk = byDevice.get(device);
      if (disk == null) {
        disk = describe(directory.toRealPath(), device);
        byDevice.put(device, disk);
      }
      JsonObject used = disk.ensureObject("used");
      used.put(part.key(), used.integer(part.key(), 0) + bytes);
    }

    private static JsonObject describe(Path directory, Object device) throws IOException {
      Path top = directory;
      for (Path parent = top.getParent();
          parent != null && device.equals(Files.getAttribute(parent, "unix:dev"));
          parent = parent.getParent()) {
        top = parent;
      }
      FilesystemSpace space = FilesystemSpace.of(directory);
      // The nodes of one host may share a file system.
      String host = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")) + device;
      return JsonObject.of("mountPoint", top.toString(), "capacityBytes", space.capacityBytes())
          .put("id", UUID.nameUUIDFromBytes(host.getBytes(StandardCharsets.UTF_8)).toString())
          .put("usedBytes", space.capacityBytes() - space.freeBytes())
          .put("availableBytes", space.availableBytes())
          .put("inodes", space.inodes())
          .put("inodesFree", space.inodesFree());
    }
  }
}
