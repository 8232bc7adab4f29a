package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("counts threads")
class SoleMemberTest {
  @TempDir Path directory;

  private static Set<Thread> pauseMonitorsExcept(Set<Thread> others) {
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(one -> others.contains(one) || !one.getName().startsWith("JvmPauseMonitor"));
    return threads;
  }

  @Test
  void monitorsJvmPausesOnlyWithOtherMembers() throws IOException, InterruptedException {
    Set<Thread> before = pauseMonitorsExcept(Set.of());
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      TestCluster.await("no pause monitor", () -> pauseMonitorsExcept(before).isEmpty());

      new MemberRequests(cluster, 1).add(2, true);

      TestCluster.await("a pause monitor", () -> !pauseMonitorsExcept(before).isEmpty());
    }
    assertThat(pauseMonitorsExcept(before)).isEmpty();
  }
}
