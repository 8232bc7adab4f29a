package kontiki.orchestrator.apiserver.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyTargetTest {
  /** CVE-2020-8562: a name was resolved once for the check and again for the connection. */
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1", "169.254.1.1", "fe80::1", "0.0.0.0", "224.0.0.1"})
  void connectsToValidatedAddress(String local) throws UnknownHostException {
    InetAddress named = InetAddress.getByAddress("node.invalid", new byte[] {(byte) 192, 0, 2, 7});
    assertThat(ProxyTarget.checkedAddress(List.of(named))).isEqualTo("192.0.2.7");
    assertThatThrownBy(
            () -> ProxyTarget.checkedAddress(List.of(named, InetAddress.ofLiteral(local))))
        .hasMessage("address not allowed");
  }
}
