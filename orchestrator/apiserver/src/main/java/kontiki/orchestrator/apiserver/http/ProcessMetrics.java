package kontiki.orchestrator.apiserver.http;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Process resource usage, under the metric names that Prometheus client libraries use. */
final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final double NANOS_PER_SECOND = 1e9;

  private ProcessMetrics() {}

  static void write(StringBuilder out) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      sample(
          out,
          "process_cpu_seconds_total",
          "counter",
          system.getProcessCpuTime() / NANOS_PER_SECOND);
    }
    if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
      sample(
          out,
          "jvm_memory_allocated_bytes_total",
          "counter",
          threads.getTotalThreadAllocatedBytes());
    }
    sample(out, "process_resident_memory_bytes", "gauge", residentBytes());
  }

  private static void sample(StringBuilder out, String name, String type, double value) {
    out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    out.append(name).append(' ').append(value).append('\n');
  }

  private static long residentBytes() {
    List<String> lines;
    try {
      lines = Files.readAllLines(STATUS);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + STATUS, e);
    }
    return lines.stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .findFirst()
        .orElse(0);
  }
}
