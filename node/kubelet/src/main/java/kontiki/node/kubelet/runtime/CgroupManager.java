package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.LabeledMetric;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import org.jspecify.annotations.Nullable;

/**
 * Manages pod cgroups through the cgroup file system, or through systemd if they are slices.
 * Supports cgroup v1 (one hierarchy per mounted controller) and v2 (a unified hierarchy).
 * Thread-safe, because pods share no files.
 */
public final class CgroupManager {
  private static final List<String> CONTROLLERS = List.of("cpuset", "cpu", "memory", "pids");

  private final Path mountPoint;
  private final boolean unified;
  private final LabeledMetric<Histogram> durations =
      LabeledMetric.histogram(
          "kubelet_cgroup_manager_duration_seconds",
          "Duration of successful changes to cgroups.",
          Histogram::defaultSeconds,
          "operation_type");

  /** Uses the cgroup file system at the given mount point, normally {@code /sys/fs/cgroup}. */
  public CgroupManager(Path mountPoint) {
    this.mountPoint = mountPoint;
    this.unified = Files.exists(mountPoint.resolve("cgroup.controllers"));
    List.of("create", "update", "destroy").forEach(durations::labels);
  }

  public void writeMetrics(MetricsWriter out) {
    durations.write(out);
  }

  /** Returns whether the host uses cgroup v2. */
  public boolean unified() {
    return unified;
  }

  /** Creates a pod's cgroup and sets its limits. */
  public void create(String path, PodLimits limits) throws IOException {
    long startNanos = System.nanoTime();
    boolean exists = Files.exists(group("cpu", path));
    if (SystemdSlices.isSlice(path)) {
      SystemdSlices.start(path);
      SystemdSlices.setLimits(path, limits, unified);
    } else if (unified) {
      createUnified(path, limits);
    } else {
      createVersion1(path, limits);
    }
    durations.labels(exists ? "update" : "create").record(System.nanoTime() - startNanos);
  }

  private void createVersion1(String path, PodLimits limits) throws IOException {
    Path cpu = createGroup("cpu", path);
    if (cpu != null) {
      write(cpu.resolve("cpu.shares"), limits.cpuShares());
      write(cpu.resolve("cpu.cfs_period_us"), limits.cpuPeriodMicros());
      write(cpu.resolve("cpu.cfs_quota_us"), Objects.toString(limits.cpuQuotaMicros(), "-1"));
    }
    Path memory = createGroup("memory", path);
    if (memory != null) {
      write(memory.resolve("memory.limit_in_bytes"), Objects.toString(limits.memoryBytes(), "-1"));
    }
  }

  /** Throws unless the existing cgroup can limit the resource, which is "cpu" or "memory". */
  public void requireController(String path, String resource) throws IOException {
    String version1 = resource.equals("cpu") ? "cpu.cfs_quota_us" : "memory.limit_in_bytes";
    Path group = group(resource, path);
    if (Files.notExists(group.resolve(unified ? resource + ".max" : version1))) {
      throw new IOException(
          "the pod's %s limit cannot be enforced: enable that cgroup controller on the node"
              .formatted(resource));
    }
  }

  /** Limits the number of processes and threads in an existing cgroup. */
  public void limitProcesses(String path, long maxPids) throws IOException {
    if (SystemdSlices.isSlice(path)) {
      SystemdSlices.set(path, "TasksMax=" + maxPids);
      return;
    }
    Path group = createGroup("pids", path);
    if (group == null || Files.notExists(group.resolve("pids.max"))) {
      throw new IOException(
          "podPidsLimit requires the \"pids\" cgroup controller, which is not available in "
              + mountPoint);
    }
    write(group.resolve("pids.max"), maxPids);
  }

  /** Limits a cgroup's huge pages of one size. Returns false if the controller is missing. */
  public boolean limitHugePages(String path, String resource, long bytes) throws IOException {
    if (unified && Files.readString(mountPoint.resolve("cgroup.controllers")).contains("hugetlb")) {
      // systemd does not manage this controller, so this also works for slices.
      Path parent = mountPoint;
      for (Path part : Path.of(path.substring(1))) {
        Files.writeString(parent.resolve("cgroup.subtree_control"), "+hugetlb");
        parent = parent.resolve(part);
      }
    }
    Path group = createGroup("hugetlb", path);
    String prefix = "hugetlb." + HugePages.kernelName(resource);
    String suffix = unified ? ".max" : ".limit_in_bytes";
    if (group == null || Files.notExists(group.resolve(prefix + suffix))) {
      return false;
    }
    write(group.resolve(prefix + suffix), bytes);
    // With this limit, mmap(2) fails. With only the other one, the process gets SIGBUS later.
    write(group.resolve(prefix + ".rsvd" + suffix), bytes);
    return true;
  }

  /** Returns whether the kernel can limit the swap of an existing cgroup and its descendants. */
  public boolean canLimitSwap(String path) {
    return Files.exists(memoryFile(path, "memory.swap.max", "memory.memsw.limit_in_bytes"));
  }

  /** Allows or forbids swap for an existing cgroup and its descendants. Needs cgroup v2. */
  public void allowSwap(String path, boolean allowed) throws IOException {
    if (SystemdSlices.isSlice(path)) {
      SystemdSlices.set(path, "MemorySwapMax=" + SystemdSlices.amount(allowed ? null : 0L));
    } else {
      Files.writeString(memoryFile(path, "memory.swap.max", ""), allowed ? "max" : "0");
    }
  }

  /** Returns the cgroup's memory usage if the limit is lower than both that and its current one. */
  public OptionalLong memoryUsageAbove(String path, long limit) throws IOException {
    Path limitFile = memoryFile(path, "memory.max", "memory.limit_in_bytes");
    if (Files.notExists(limitFile)) {
      return OptionalLong.empty();
    }
    String current = Files.readString(limitFile).strip();
    long usage =
        Long.parseLong(
            Files.readString(memoryFile(path, "memory.current", "memory.usage_in_bytes")).strip());
    return usage >= limit && (current.equals("max") || Long.parseLong(current) > limit)
        ? OptionalLong.of(usage)
        : OptionalLong.empty();
  }

  private Path memoryFile(String path, String version2, String version1) {
    return group("memory", path).resolve(unified ? version2 : version1);
  }

  private void createUnified(String path, PodLimits limits) throws IOException {
    Path current = mountPoint;
    for (Path part : Path.of(path.substring(1))) {
      List<String> available =
          List.of(Files.readString(current.resolve("cgroup.controllers")).strip().split(" "));
      List<String> wanted =
          CONTROLLERS.stream().filter(available::contains).map("+"::concat).toList();
      Files.writeString(current.resolve("cgroup.subtree_control"), String.join(" ", wanted));
      current = current.resolve(part);
      // Another pod of the same QoS class may be creating it concurrently.
      Files.createDirectories(current);
    }
    String quota = Objects.toString(limits.cpuQuotaMicros(), "max");
    write(current.resolve("cpu.weight"), limits.cpuWeight());
    write(current.resolve("cpu.max"), quota + " " + limits.cpuPeriodMicros());
    write(current.resolve("memory.max"), Objects.toString(limits.memoryBytes(), "max"));
  }

  /**
   * Removes a cgroup from every hierarchy. One with processes stays, unless it is a slice.
   * Idempotent.
   */
  public void remove(String path) throws IOException {
    long startNanos = System.nanoTime();
    boolean existed = SystemdSlices.isSlice(path) && removeSlices(path);
    for (Path tree : unified ? List.of(mountPoint) : DirectoryListing.of(mountPoint)) {
      Path group = tree.resolve(path.substring(1));
      existed |= Files.isDirectory(group);
      removeTree(group);
    }
    if (existed) {
      durations.labels("destroy").record(System.nanoTime() - startNanos);
    }
  }

  /** Stops a slice and those below it, and returns whether it existed. */
  private boolean removeSlices(String path) throws IOException {
    Path top = group("systemd", path);
    if (!Files.isDirectory(top)) {
      return false;
    }
    List<Path> slices = new ArrayList<>(List.of(top));
    for (int i = 0; i < slices.size(); i++) {
      slices.addAll(DirectoryListing.of(slices.get(i), "*.slice"));
    }
    SystemdSlices.remove(slices.stream().map(Path::toString).toList());
    return true;
  }

  private static void removeTree(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> children = Files.newDirectoryStream(directory, Files::isDirectory)) {
      for (Path child : children) {
        removeTree(child);
      }
    }
    String remainingPids =
        Files.readString(directory.resolve("cgroup.procs"), StandardCharsets.US_ASCII);
    if (remainingPids.isBlank()) {
      Files.deleteIfExists(directory);
    }
  }

  private @Nullable Path createGroup(String controller, String path) throws IOException {
    return Files.isDirectory(group(controller, "/"))
        ? Files.createDirectories(group(controller, path))
        : null;
  }

  private Path group(String controller, String path) {
    return (unified ? mountPoint : mountPoint.resolve(controller)).resolve(path.substring(1));
  }

  private static void write(Path file, Object value) throws IOException {
    if (Files.exists(file)) {
      Files.writeString(file, value.toString());
    }
  }
}
