package kontiki.node.kubelet.stats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads host-wide stats from /proc. */
final class HostStats {
  private static final Path PROC = Path.of("/proc");

  private HostStats() {}

  static Instant bootTime() {
    return lines("stat").stream()
        .filter(line -> line.startsWith("btime "))
        .map(line -> Instant.ofEpochSecond(Long.parseLong(line.substring(6).strip())))
        .findFirst()
        .orElse(Instant.EPOCH);
  }

  /** Returns the maximum and the current number of processes and threads. */
  static Map<String, Object> processes(Instant now) {
    Map<String, Object> limit = new LinkedHashMap<>();
    limit.put("time", now.toString());
    limit.put("maxpid", maxProcesses());
    limit.put("curproc", runningProcesses());
    return limit;
  }

  static long maxProcesses() {
    return Math.min(sysctl("kernel/pid_max"), sysctl("kernel/threads-max"));
  }

  static long runningProcesses() {
    return Long.parseLong(lines("loadavg").getFirst().split("[ /]")[4]);
  }

  /** A numeric sysctl must be read in one call; Files.readString would get only its first digit. */
  private static long sysctl(String name) {
    return Long.parseLong(lines("sys/" + name).getFirst());
  }

  private static List<String> lines(String file) {
    try {
      return Files.readAllLines(PROC.resolve(file));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
