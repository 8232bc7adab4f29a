package kontiki.e2e.support;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Host;

/** Reads from /proc what some processes of a host have used. */
public record ProcessUsage(Host host, List<String> pids) {
  private static final int MILLIS_PER_TICK = 10;

  /** Finds the processes whose command lines match the pattern. There must be at least one. */
  public static ProcessUsage of(Host host, String pattern) {
    return new ProcessUsage(host, host.run("pgrep", "-f", pattern).output().lines().toList());
  }

  /** Returns the CPU time of the processes and of their children that have exited. */
  public Duration cpuTime() {
    long ticks = 0;
    for (String pid : pids) {
      String afterName = host.read("/proc/" + pid + "/stat").replaceFirst("^.*\\) ", "");
      // These are utime, stime, cutime and cstime.
      ticks +=
          Pattern.compile(" ")
              .splitAsStream(afterName)
              .skip(11)
              .limit(4)
              .mapToLong(Long::parseLong)
              .sum();
    }
    return Duration.ofMillis(ticks * MILLIS_PER_TICK);
  }

  /** Describes the peak and the current resident memory of the first process. */
  public String memory() {
    return host.run("grep", "-E", "VmHWM|VmRSS", "/proc/" + pids.getFirst() + "/status")
        .output()
        .replaceAll("\\s+", " ");
  }
}
