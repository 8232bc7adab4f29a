package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComponentMonitorTest {
  @ParameterizedTest
  @CsvSource({"101,true,19", "117,true,3", "120,true,20", "101,false,2"})
  void healthyComponentsAreProbedTogetherAndFailingOnesSooner(
      long second, boolean isHealthy, long delay) {
    Instant now = Instant.ofEpochSecond(second);
    ProcessIdentity process = ProcessIdentity.current();
    HealthProbe probe = new HealthProbe.CriStatus(Path.of("socket"));
    ComponentMonitor monitor = new ComponentMonitor(new SupervisedComponent("runtime", probe), now);
    monitor.onStarted(process, now);
    var _ = monitor.onProbeResult(process, new Outcome.Healthy(), now);

    var _ =
        monitor.onProbeResult(
            process, isHealthy ? new Outcome.Healthy() : new Outcome.Unready("no"), now);

    assertThat(monitor.untilNextProbe(now)).hasSeconds(delay);
    assertThat(monitor.isProbeDue(now.plusSeconds(delay - 1))).isFalse();
    assertThat(monitor.isProbeDue(now.plusSeconds(delay))).isTrue();
  }
}
