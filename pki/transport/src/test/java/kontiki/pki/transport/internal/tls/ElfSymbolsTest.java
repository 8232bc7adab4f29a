package kontiki.pki.transport.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ElfSymbolsTest {
  /** Fails if an update of Netty strips or renames the functions on either architecture. */
  @ParameterizedTest
  @ValueSource(strings = {"x86_64", "aarch_64"})
  void findsTheFunctionsThatEd25519Needs(String architecture) throws IOException {
    String name = "/META-INF/native/libnetty_tcnative_linux_" + architecture + ".so";
    try (InputStream in = getClass().getResourceAsStream(name)) {
      var symbols = new ElfSymbols(ByteBuffer.wrap(in.readAllBytes()));
      assertThat(symbols.find(PeerSignatureAlgorithms.SETTER)).isPresent();
      assertThat(symbols.find(PeerSignatureAlgorithms.EXPORTED)).isPresent();
      assertThat(symbols.find("SSL_CTX_set_verify_algorithm")).isEmpty();
    }
  }
}
