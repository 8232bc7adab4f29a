package kontiki.node.kubelet.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HostStatsTest {
  @Test
  void readsPidLimitWithoutTruncation() throws IOException {
    Process cat =
        new ProcessBuilder("cat", "/proc/sys/kernel/pid_max", "/proc/sys/kernel/threads-max")
            .start();
    try (BufferedReader output = cat.inputReader()) {
      long limit = output.lines().mapToLong(Long::parseLong).min().orElseThrow();
      assertThat(HostStats.processes(Instant.EPOCH)).containsEntry("maxpid", limit);
    }
  }
}
