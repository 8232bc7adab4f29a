package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.LabeledMetric;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.runtime.PodCgroupResourceCalculator.PodLimits;
import org.jspecify.annotations.Nullable;

/**
 * Manages pod cgroups through the cgroup file system. Supports cgroup v1 (one hierarchy per mounted
 * controller) and v2 (a unified hierarchy). Thread-safe, because pods share no files.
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
    boolean exists =
        Files.exists((unified ? mountPoint : mountPoint.resolve("cpu")).resolve(path.substring(1)));
    if (unified) {
      createUnified(path, limits);
    } else {
      createVersion1(path, limits);
    }
    durations.labels(exists ? "update" : "create").record(System.nanoTime() - startNanos);
  }

  private void createVersion1(String path, PodLimits limits) throws IOException {
    Path cpu = directory(mountPoint.resolve("cpu"), path);
    if (cpu != null) {
      write(cpu.resolve("cpu.shares"), limits.cpuShares());
      write(cpu.resolve("cpu.cfs_period_us"), limits.cpuPeriodMicros());
      write(
          cpu.resolve("cpu.cfs_quota_us"),
          limits.cpuQuotaMicros() == null ? -1 : limits.cpuQuotaMicros());
    }
    Path memory = directory(mountPoint.resolve("memory"), path);
    if (memory != null) {
      write(
          memory.resolve("memory.limit_in_bytes"),
          limits.memoryBytes() == null ? -1 : limits.memoryBytes());
    }
  }

  /** Throws unless the existing cgroup can limit the resource, which is "cpu" or "memory". */
  public void requireController(String path, String resource) throws IOException {
    String version1 = resource.equals("cpu") ? "cpu.cfs_quota_us" : "memory.limit_in_bytes";
    Path group = (unified ? mountPoint : mountPoint.resolve(resource)).resolve(path.substring(1));
    if (Files.notExists(group.resolve(unified ? resource + ".max" : version1))) {
      throw new IOException(
          "the pod's %s limit cannot be enforced: enable that cgroup controller on the node"
              .formatted(resource));
    }
  }

  /** Limits the number of processes and threads in an existing cgroup. */
  public void limitProcesses(String path, long maxPids) throws IOException {
    Path group = directory(unified ? mountPoint : mountPoint.resolve("pids"), path);
    if (group == null || Files.notExists(group.resolve("pids.max"))) {
      throw new IOException(
          "podPidsLimit requires the \"pids\" cgroup controller, which is not available in "
              + mountPoint);
    }
    write(group.resolve("pids.max"), maxPids);
  }

  private void createUnified(String path, PodLimits limits) throws IOException {
    Path current = mountPoint;
    for (Path part : Path.of(path.substring(1))) {
      String available = Files.readString(current.resolve("cgroup.controllers"));
      List<String> wanted = new ArrayList<>();
      for (String controller : CONTROLLERS) {
        if ((" " + available.strip() + " ").contains(" " + controller + " ")) {
          wanted.add("+" + controller);
        }
      }
      Files.writeString(current.resolve("cgroup.subtree_control"), String.join(" ", wanted));
      current = current.resolve(part);
      // Another pod of the same QoS class may be creating it concurrently.
      Files.createDirectories(current);
    }
    // Converts shares (2..262144) to a weight (1..10000), as in KEP-2254.
    long weight = 1 + (limits.cpuShares() - 2) * 9999 / 262142;
    Map<String, String> values = new LinkedHashMap<>();
    values.put("cpu.weight", Long.toString(weight));
    values.put(
        "cpu.max",
        (limits.cpuQuotaMicros() == null ? "max" : limits.cpuQuotaMicros().toString())
            + " "
            + limits.cpuPeriodMicros());
    values.put(
        "memory.max", limits.memoryBytes() == null ? "max" : limits.memoryBytes().toString());
    for (Map.Entry<String, String> value : values.entrySet()) {
      Path file = current.resolve(value.getKey());
      if (Files.exists(file)) {
        Files.writeString(file, value.getValue());
      }
    }
  }

  /** Removes a pod's cgroup from every hierarchy, except cgroups with processes. Idempotent. */
  public void remove(String path) throws IOException {
    long startNanos = System.nanoTime();
    boolean existed = false;
    for (Path tree : unified ? List.of(mountPoint) : DirectoryListing.of(mountPoint)) {
      Path group = tree.resolve(path.substring(1));
      existed |= Files.isDirectory(group);
      removeTree(group);
    }
    if (existed) {
      durations.labels("destroy").record(System.nanoTime() - startNanos);
    }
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

  private static @Nullable Path directory(Path tree, String path) throws IOException {
    return Files.isDirectory(tree)
        ? Files.createDirectories(tree.resolve(path.substring(1)))
        : null;
  }

  private static void write(Path file, long value) throws IOException {
    if (Files.exists(file)) {
      Files.writeString(file, Long.toString(value));
    }
  }
}
