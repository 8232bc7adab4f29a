package kontiki.node.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.node.host.service.ServiceControl.StopReason;
import org.junit.jupiter.api.Test;

class ServiceControlTest {
  @Test
  void onlyAStopJobOfTheUnitStopsPods() {
    assertThat(ServiceControl.stopReason("  71 kontiki.service stop running\n"))
        .isEqualTo(StopReason.STOP);
    assertThat(ServiceControl.stopReason("72 kontiki.service restart running\n"))
        .isEqualTo(StopReason.RESTART);
    assertThat(ServiceControl.stopReason("73 kontiki.service start running\n"))
        .isEqualTo(StopReason.FAILURE);
    assertThat(ServiceControl.stopReason("74 kontiki-etcd.service stop running\n"))
        .isEqualTo(StopReason.FAILURE);
    assertThat(ServiceControl.stopReason("")).isEqualTo(StopReason.FAILURE);
  }
}
