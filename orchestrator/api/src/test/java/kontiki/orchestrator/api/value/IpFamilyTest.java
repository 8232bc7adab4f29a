package kontiki.orchestrator.api.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class IpFamilyTest {
  @Test
  void derivesFamiliesFromCidrs() {
    assertThat(IpFamily.ofAll("10.0.0.0/8")).containsExactly(IpFamily.IPV4);
    assertThat(IpFamily.ofAll("fd00::/56,10.0.0.0/8"))
        .containsExactly(IpFamily.IPV6, IpFamily.IPV4);
  }

  @Test
  void bracketsIpv6AddressBeforePort() {
    assertThat(IpAddresses.withPort("10.0.0.5", 80)).isEqualTo("10.0.0.5:80");
    assertThat(IpAddresses.withPort("fd00::5", 6443)).isEqualTo("[fd00::5]:6443");
  }

  @Test
  void ordersAddressesByFamily() {
    List<String> both = List.of("10.0.0.5", "fd00::5");
    assertThat(IpFamily.IPV6.first(both)).containsExactly("fd00::5", "10.0.0.5");
    assertThat(IpFamily.IPV4.first(both)).isEqualTo(both);
  }
}
