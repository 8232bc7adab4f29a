package kontiki.bench.api;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The cumulative resource usage of a server process, parsed from {@code /metrics}. Unreported
 * values are NaN.
 *
 * @param residentBytes the current resident memory
 */
public record ProcessUsage(double cpuSeconds, double allocatedBytes, double residentBytes) {
  static final ProcessUsage UNKNOWN = new ProcessUsage(Double.NaN, Double.NaN, Double.NaN);

  private static final String CPU = "process_cpu_seconds_total ";
  private static final String RESIDENT = "process_resident_memory_bytes ";

  /** The allocation counters of JVM and Go servers. */
  private static final List<String> ALLOCATED =
      List.of("jvm_memory_allocated_bytes_total ", "go_memstats_alloc_bytes_total ");

  public static ProcessUsage parse(byte[] metrics) {
    double cpu = Double.NaN;
    double allocated = Double.NaN;
    double resident = Double.NaN;
    for (String line : new String(metrics, StandardCharsets.UTF_8).split("\n", -1)) {
      if (line.startsWith(CPU)) {
        cpu = value(line);
      } else if (line.startsWith(RESIDENT)) {
        resident = value(line);
      } else if (ALLOCATED.stream().anyMatch(line::startsWith)) {
        allocated = value(line);
      }
    }
    return new ProcessUsage(cpu, allocated, resident);
  }

  private static double value(String line) {
    return Double.parseDouble(line.substring(line.indexOf(' ') + 1).strip());
  }

  public ProcessUsage plus(ProcessUsage other) {
    return new ProcessUsage(
        cpuSeconds + other.cpuSeconds,
        allocatedBytes + other.allocatedBytes,
        residentBytes + other.residentBytes);
  }

  public ProcessUsage since(ProcessUsage before) {
    return new ProcessUsage(
        cpuSeconds - before.cpuSeconds,
        allocatedBytes - before.allocatedBytes,
        residentBytes - before.residentBytes);
  }
}
