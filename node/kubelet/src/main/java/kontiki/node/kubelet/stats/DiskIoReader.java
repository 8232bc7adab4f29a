package kontiki.node.kubelet.stats;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the block I/O counters of cgroups (v1 and v2) and of the node, for one scrape. Not
 * thread-safe.
 */
final class DiskIoReader {
  /** The unit of /proc/diskstats, whatever the device's sector size. */
  private static final int SECTOR_BYTES = 512;

  private final CgroupStatsReader cgroups;

  /** Device paths by {@code MAJOR:MINOR}. */
  private final Map<String, String> devices = new HashMap<>();

  private final List<DiskIo> node = new ArrayList<>();

  /** The cumulative I/O on one device, such as {@code /dev/sda}. */
  record DiskIo(String device, long reads, long writes, long readBytes, long writtenBytes) {}

  /** Uses the sysfs at the given mount point, normally {@code /sys}. */
  DiskIoReader(CgroupStatsReader cgroups, Path sys) {
    this.cgroups = cgroups;
    for (String line : cgroups.diskStats()) {
      String[] fields = line.strip().split(" +", -1);
      String number = fields[0] + ":" + fields[1];
      DiskIo io =
          new DiskIo(
              "/dev/" + fields[2],
              Long.parseLong(fields[3]),
              Long.parseLong(fields[7]),
              Long.parseLong(fields[5]) * SECTOR_BYTES,
              Long.parseLong(fields[9]) * SECTOR_BYTES);
      devices.put(number, io.device());
      // The I/O of a partition is also counted for its disk.
      if (io.reads() + io.writes() > 0
          && Files.notExists(sys.resolve("dev/block").resolve(number).resolve("partition"))) {
        node.add(io);
      }
    }
  }

  /** Returns the I/O of the whole node on each device that has been used. */
  List<DiskIo> node() {
    return node;
  }

  /** Returns the I/O of a cgroup and its descendants on each device that the kernel lists. */
  List<DiskIo> of(String cgroup) {
    Map<String, Map<String, Long>> byDevice = new TreeMap<>();
    if (cgroups.unified()) {
      // 8:0 rbytes=4096 wbytes=0 rios=1 wios=0
      for (String line : cgroups.lines("io", cgroup, "io.stat")) {
        String[] words = line.split(" ", -1);
        for (String word : words) {
          String[] pair = word.split("=", 2);
          if (pair.length == 2) {
            put(byDevice, words[0], pair[0], pair[1]);
          }
        }
      }
    } else {
      readVersion1(byDevice, cgroup, "blkio.throttle.io_serviced_recursive", "ios");
      readVersion1(byDevice, cgroup, "blkio.throttle.io_service_bytes_recursive", "bytes");
    }
    List<DiskIo> result = new ArrayList<>();
    byDevice.forEach((device, values) ->
        result.add(
            new DiskIo(
                device,
                values.getOrDefault("rios", 0L),
                values.getOrDefault("wios", 0L),
                values.getOrDefault("rbytes", 0L),
                values.getOrDefault("wbytes", 0L))));
    return result;
  }

  /** Reads lines such as {@code 8:0 Read 4096} into the keys of cgroup v2. */
  private void readVersion1(
      Map<String, Map<String, Long>> byDevice, String cgroup, String file, String unit) {
    for (String line : cgroups.lines("blkio", cgroup, file)) {
      String[] words = line.split(" ", -1);
      if (words.length == 3 && (words[1].equals("Read") || words[1].equals("Write"))) {
        put(byDevice, words[0], (words[1].equals("Read") ? "r" : "w") + unit, words[2]);
      }
    }
  }

  private void put(
      Map<String, Map<String, Long>> byDevice, String number, String key, String value) {
    String device = devices.get(number);
    if (device != null && CgroupStatsReader.NUMBER.matcher(value).matches()) {
      byDevice.computeIfAbsent(device, _ -> new HashMap<>()).put(key, Long.parseLong(value));
    }
  }
}
