package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DashedIpLabelsTest {
  /** Covers the forms in the specification and those in common use. */
  @ParameterizedTest
  @CsvSource({
    "10.244.1.2, 10-244-1-2",
    "fd00::7, fd00--7",
    "fd00:0:0:1::a, fd00-0-0-1--a",
    "fd00:1::, fd00-1--0"
  })
  void labelUsesShortestAddressForm(String address, String label) {
    InetAddress literal = InetAddress.ofLiteral(address);
    assertThat(DashedIpLabels.label(literal)).isEqualTo(label);
    assertThat(DashedIpLabels.address(label)).contains(literal);
  }
}
