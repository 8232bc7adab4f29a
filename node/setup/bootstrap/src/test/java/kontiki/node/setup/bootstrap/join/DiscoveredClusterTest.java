package kontiki.node.setup.bootstrap.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveredClusterTest {
  private static DiscoveredCluster withServer(String address) {
    return DiscoveredCluster.of("clusters: [{cluster: {server: 'https://" + address + "'}}]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1:6443", "[fd00::1]:6443", "api-1.example.com:443"})
  void acceptsHostAndPort(String address) {
    assertThat(withServer(address).server()).isEqualTo(address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"host", "a\"b:1", "a b:1", "a}:1"})
  void rejectsOtherText(String address) {
    assertThatThrownBy(() -> withServer(address)).hasMessageContaining("no server address");
  }
}
