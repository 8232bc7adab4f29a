package kontiki.node.kubelet.stats;

import java.util.List;
import java.util.stream.Stream;

/** The cumulative traffic counters of a network interface. */
record InterfaceStats(
    String name,
    long rxBytes,
    long rxPackets,
    long rxErrors,
    long rxDropped,
    long txBytes,
    long txPackets,
    long txErrors,
    long txDropped) {
  /** Parses {@code /proc/PID/net/dev}, keeping only the external interfaces of the pod or node. */
  static List<InterfaceStats> parse(List<String> table) {
    return table.stream()
        .filter(line -> line.contains(":"))
        .map(InterfaceStats::of)
        .filter(each ->
            Stream.of("lo", "veth", "docker", "cni")
                .noneMatch(prefix -> each.name.startsWith(prefix)))
        .toList();
  }

  private static InterfaceStats of(String line) {
    int colon = line.indexOf(':');
    String[] numbers = line.substring(colon + 1).strip().split("\\s+");
    return new InterfaceStats(
        line.substring(0, colon).strip(),
        Long.parseLong(numbers[0]),
        Long.parseLong(numbers[1]),
        Long.parseLong(numbers[2]),
        Long.parseLong(numbers[3]),
        Long.parseLong(numbers[8]),
        Long.parseLong(numbers[9]),
        Long.parseLong(numbers[10]),
        Long.parseLong(numbers[11]));
  }
}
