package kontiki.orchestrator.api.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CidrTest {
  private static Cidr cidr(String text) {
    return Cidr.parse(text).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "10.1.2.3/16, 10.1.0.0/16, 10.1.255.255",
    "1.2.3.4/0, 0.0.0.0/0, 255.255.255.255",
    "1.2.3.4/32, 1.2.3.4/32, 1.2.3.4",
    "FD00:0:0::1:2/112, fd00::1:0/112, fd00::1:ffff",
    "::ffff:10.0.0.1/104, ::ffff:a00:0/104, ::ffff:aff:ffff"
  })
  void clearsHostBits(String text, String canonical, String last) {
    Cidr cidr = cidr(text);
    assertThat(cidr).hasToString(canonical);
    assertThat(IpAddresses.text(cidr.last(), cidr.family())).isEqualTo(last);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.0", "10.0.0.0/33", "010.0.0.0/8", " 10.0.0.0/8", "::/129"})
  void rejectsInvalidText(String text) {
    assertThat(Cidr.parse(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/8, 10.0.0.0/8, true, false, true",
    "10.0.0.0/8, 10.255.0.0/16, true, true, true",
    "10.0.0.0/16, 10.0.0.0/8, false, false, true",
    "10.0.0.0/8, 11.0.0.0/16, false, false, false",
    "::/0, 10.0.0.0/8, false, false, false"
  })
  void comparesCidrs(
      String outer, String inner, boolean contains, boolean strictly, boolean overlaps) {
    assertThat(cidr(outer).contains(cidr(inner))).isEqualTo(contains);
    assertThat(IpAddresses.isWithin(inner, outer)).isEqualTo(contains);
    assertThat(IpAddresses.isStrictlyWithin(inner, outer)).isEqualTo(strictly);
    assertThat(cidr(outer).overlaps(cidr(inner))).isEqualTo(overlaps);
  }

  @Test
  void containsItsOwnAddresses() {
    Cidr cidr = Cidr.of(InetAddress.ofLiteral("192.168.1.77")).withPrefixLength(24);
    assertThat(cidr.contains(cidr.addressAt(BigInteger.valueOf(255)))).isTrue();
    assertThat(cidr.contains(cidr.addressAt(BigInteger.valueOf(256)))).isFalse();
  }
}
