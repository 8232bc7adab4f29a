package kontiki.bench.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.base.metrics.ProcessMetrics;
import kontiki.bench.api.ProcessUsage;
import org.junit.jupiter.api.Test;

class LocalProcessTest {
  private static final long SELF = ProcessHandle.current().pid();

  @Test
  void usageMatchesWhatTheProcessReportsItself() {
    var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    double before = system.getProcessCpuTime() / 1e9;
    ProcessUsage usage = LocalProcess.find("--pids", SELF).usage();
    double after = system.getProcessCpuTime() / 1e9;
    assertThat(usage.cpuSeconds()).isBetween(before - 0.05, after + 0.05);
    assertThat(usage.residentBytes() / ProcessMetrics.statusBytes("VmRSS")).isBetween(0.5, 2.0);
  }

  @Test
  void usageFailsOnceTheProcessHasExited() throws Exception {
    Process child = new ProcessBuilder("cat").start();
    LocalProcess process;
    try {
      process = LocalProcess.find("--pids", child.pid());
    } finally {
      child.destroyForcibly().waitFor();
    }
    assertThatThrownBy(process::usage).hasMessageContaining("(PID " + child.pid() + ") has exited");
  }

  @Test
  void rejectsThreadId() throws IOException {
    long thread;
    try (Stream<Path> tasks = Files.list(Path.of("/proc/self/task"))) {
      thread =
          tasks
              .mapToLong(task -> Long.parseLong(task.getFileName().toString()))
              .filter(id -> id != SELF)
              .findFirst()
              .orElseThrow();
    }
    assertThatThrownBy(() -> LocalProcess.find("--pids", thread))
        .hasMessageEndingWith("is a thread: use the PID of its process, " + SELF);
  }
}
