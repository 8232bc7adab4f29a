package kontiki.node.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressGuardTest {
  private final AddressGuard guard =
      new AddressGuard(
          InetAddress.ofLiteral("192.0.2.1")::equals,
          address -> CidrLists.anyContains(List.of(CidrLists.parseEntry("10.244.0.0/16")), address),
          target -> target.getPort() == 443);

  @ParameterizedTest
  @CsvSource({
    "198.51.100.1,80,true", "2001:db8::1,80,true", "192.0.2.1,443,true", "192.0.2.1,10250,false",
        "10.244.1.1,443,false",
    "127.1.2.3,443,false", "::1,443,false", "::ffff:127.0.0.1,443,false", "0.0.0.0,443,false",
        "::,443,false",
    "169.254.169.254,80,false", "fe80::1,80,false", "fd00:ec2::254,80,false", "224.0.0.1,80,false"
  })
  void externalNameCannotReachNodeOrCluster(String address, int port, boolean isAllowed) {
    InetSocketAddress target = new InetSocketAddress(InetAddress.ofLiteral(address), port);
    assertThat(guard.allowsAuthServer(target)).isEqualTo(isAllowed);
    assertThat(guard.allowsExternal(target)).isEqualTo(isAllowed && !address.equals("192.0.2.1"));
  }
}
