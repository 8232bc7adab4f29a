package kontiki.node.setup.host.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.node.setup.host.systemd.SystemdServiceControl.StopReason;
import org.junit.jupiter.api.Test;

class SystemdServiceControlTest {
  @Test
  void onlyStopJobStopsPods() {
    assertThat(SystemdServiceControl.stopReason("  71 kontiki.service stop running\n"))
        .isEqualTo(StopReason.STOP);
    assertThat(SystemdServiceControl.stopReason("72 kontiki.service restart running\n"))
        .isEqualTo(StopReason.RESTART);
    assertThat(SystemdServiceControl.stopReason("73 kontiki.service start running\n"))
        .isEqualTo(StopReason.FAILURE);
    assertThat(SystemdServiceControl.stopReason("74 kontiki-etcd.service stop running\n"))
        .isEqualTo(StopReason.FAILURE);
    assertThat(SystemdServiceControl.stopReason("")).isEqualTo(StopReason.FAILURE);
  }
}
