package kontiki.kvstore.server.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import kontiki.kvstore.server.telemetry.PrometheusTextWriter;

/** Writes the standard process and JVM metrics of the Prometheus client libraries. */
final class JvmProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final double NANOS = 1e9;
  private static final double MILLIS = 1e3;

  private JvmProcessMetrics() {}

  static void write(PrometheusTextWriter out) {
    process(out);
    memory(out);
    garbageCollection(out);
    out.gauge(
        "jvm_threads_current",
        "Number of platform threads.",
        ManagementFactory.getThreadMXBean().getThreadCount());
    out.family("jvm_runtime_info", "gauge", "JVM version information.");
    Runtime.Version version = Runtime.version();
    out.sample("jvm_runtime_info", "version=\"" + version + '"', 1);
  }

  private static void process(PrometheusTextWriter out) {
    out.family(
        "process_start_time_seconds",
        "gauge",
        "Start time of the process in seconds since the Unix epoch.");
    double start = ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS;
    out.sample("process_start_time_seconds", "", start);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      out.family("process_cpu_seconds_total", "counter", "Total CPU time in seconds.");
      out.sample("process_cpu_seconds_total", "", unix.getProcessCpuTime() / NANOS);
      long open = unix.getOpenFileDescriptorCount();
      long limit = unix.getMaxFileDescriptorCount();
      out.gauge("process_open_fds", "Open file descriptors.", open);
      out.gauge("process_max_fds", "Maximum number of open file descriptors.", limit);
      out.gauge("os_fd_used", "Open file descriptors.", open);
      out.gauge("os_fd_limit", "Maximum number of open file descriptors.", limit);
    }
    Map<String, Long> sizes = sizes();
    out.gauge(
        "process_resident_memory_bytes",
        "Resident memory size in bytes.",
        sizes.getOrDefault("VmRSS", 0L));
    out.gauge(
        "process_virtual_memory_bytes",
        "Virtual memory size in bytes.",
        sizes.getOrDefault("VmSize", 0L));
  }

  /** Returns the sizes in {@code /proc/self/status}, converted from kB to bytes. */
  private static Map<String, Long> sizes() {
    Map<String, Long> sizes = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(STATUS)) {
        String[] words = line.split("\\s+", -1);
        if (words.length == 3 && words[2].equals("kB")) {
          sizes.put(words[0].substring(0, words[0].length() - 1), Long.parseLong(words[1]) << 10);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + STATUS, e);
    }
    return sizes;
  }

  private static void memory(PrometheusTextWriter out) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    Map<String, MemoryUsage> areas =
        new TreeMap<>(
            Map.of("heap", memory.getHeapMemoryUsage(), "nonheap", memory.getNonHeapMemoryUsage()));
    out.family("jvm_memory_used_bytes", "gauge", "Used memory in bytes, including garbage.");
    areas.forEach((area, usage) ->
        out.sample("jvm_memory_used_bytes", "area=\"" + area + '"', usage.getUsed()));
    out.family("jvm_memory_max_bytes", "gauge", "Maximum memory in bytes, or -1 if unlimited.");
    areas.forEach((area, usage) ->
        out.sample("jvm_memory_max_bytes", "area=\"" + area + '"', usage.getMax()));
    out.family("jvm_buffer_pool_used_bytes", "gauge", "Bytes used by off-heap buffer pools.");
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      out.sample(
          "jvm_buffer_pool_used_bytes", "pool=\"" + pool.getName() + '"', pool.getMemoryUsed());
    }
  }

  private static void garbageCollection(PrometheusTextWriter out) {
    out.family("jvm_gc_collection_seconds", "summary", "Time spent in garbage collection.");
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      String labels = "gc=\"" + gc.getName() + '"';
      out.sample("jvm_gc_collection_seconds_count", labels, gc.getCollectionCount());
      out.sample("jvm_gc_collection_seconds_sum", labels, gc.getCollectionTime() / MILLIS);
    }
  }
}
