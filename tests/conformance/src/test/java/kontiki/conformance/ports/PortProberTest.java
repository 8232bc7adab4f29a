package kontiki.conformance.ports;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Test;

/** Tests that a server which ignores a ClientHello, as DNS does, is not taken for a TLS server. */
class PortProberTest {
  @Test
  void silentServerIsNotTls() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    // The kernel accepts the connection, but nothing reads from it.
    try (ServerSocket silent = new ServerSocket(0, 5, loopback)) {
      PortProber visitor =
          new PortProber(
              TlsIdentity.ofPem(null, null, null),
              loopback.getHostAddress(),
              silent.getLocalPort());
      assertThat(visitor.speaksTls()).isFalse();
    }
  }
}
