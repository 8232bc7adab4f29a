package kontiki.base.metrics;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.Map;
import kontiki.base.metrics.MetricsWriter.Family;

/** Writes the standard process and JVM metrics of the Prometheus client libraries. */
public final class JvmProcessMetrics {
  private static final double MILLIS = 1e3;

  private JvmProcessMetrics() {}

  public static void write(MetricsWriter out) {
    process(out);
    memory(out);
    garbageCollection(out);
    out.gauge(
        "jvm_threads_current",
        "Number of platform threads.",
        ManagementFactory.getThreadMXBean().getThreadCount());
    out.gauge(
        "jvm_runtime_info", "JVM version information.", 1, "version", Runtime.version().toString());
  }

  /** Writes the total heap allocation, which benchmarks divide by the number of requests. */
  public static void writeAllocatedBytes(MetricsWriter out) {
    if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
      out.counter(
          "jvm_memory_allocated_bytes_total",
          "Bytes allocated on the heap.",
          threads.getTotalThreadAllocatedBytes());
    }
  }

  static void writeStartTime(MetricsWriter out) {
    out.gauge(
        "process_start_time_seconds",
        "Start time of the process in seconds since the Unix epoch.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS);
  }

  /** Writes the number of open file descriptors and its limit, under the given names. */
  public static void writeFileDescriptors(MetricsWriter out, String openName, String limitName) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      out.gauge(openName, "Open file descriptors.", unix.getOpenFileDescriptorCount());
      out.gauge(
          limitName, "Maximum number of open file descriptors.", unix.getMaxFileDescriptorCount());
    }
  }

  private static void process(MetricsWriter out) {
    ProcessMetrics.write(out);
    writeStartTime(out);
    writeFileDescriptors(out, "process_open_fds", "process_max_fds");
    out.gauge(
        "process_virtual_memory_bytes",
        "Virtual memory size in bytes.",
        ProcessMetrics.statusBytes("VmSize"));
  }

  private static void memory(MetricsWriter out) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    Family used = out.gauge("jvm_memory_used_bytes", "Used memory in bytes, including garbage.");
    Family max = out.gauge("jvm_memory_max_bytes", "Maximum memory in bytes, or -1 if unlimited.");
    Map.of("heap", memory.getHeapMemoryUsage(), "nonheap", memory.getNonHeapMemoryUsage())
        .forEach((area, usage) -> {
          used.sample(usage.getUsed(), "area", area);
          max.sample(usage.getMax(), "area", area);
        });
    Family pools = out.gauge("jvm_buffer_pool_used_bytes", "Bytes used by off-heap buffer pools.");
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      pools.sample(pool.getMemoryUsed(), "pool", pool.getName());
    }
  }

  private static void garbageCollection(MetricsWriter out) {
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      out.summary(
          "jvm_gc_collection_seconds",
          "Time spent in garbage collection.",
          gc.getCollectionCount(),
          gc.getCollectionTime() / MILLIS,
          "gc",
          gc.getName());
    }
  }
}
