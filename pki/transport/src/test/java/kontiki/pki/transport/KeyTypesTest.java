package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each type of key works for servers, clients and CAs, with BoringSSL, the JDK and OpenSSL. */
class KeyTypesTest {
  @TempDir Path tempDir;

  static TlsServer server(TlsIdentity identity) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress("127.0.0.1", 0))
        .identity(identity)
        .clientAuth(TlsServer.ClientAuth.REQUIRED)
        .http(x -> x.respond(200, "ok"))
        .start();
  }

  static URI uri(String host, TlsServer server) {
    return URI.create("https://" + host + ":" + server.addresses().getFirst().getPort());
  }

  static String getWithBoringSsl(TlsIdentity identity, URI uri) throws Exception {
    try (var client = new Http2Client(identity, uri)) {
      var response = client.send("GET", "/", Headers.of(), new byte[0], Duration.ofMinutes(1));
      return new String(response.body().readAllBytes(), UTF_8);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "P-256,    P-256,    ed25519",
    "P-256,    ed25519,  P-256",
    "ed25519,  P-256,    rsa:2048",
    "ed25519,  ed25519,  ed25519",
    "rsa:2048, rsa:2048, ed25519",
    "P-384,    P-521,    P-521"
  })
  void servesEveryClient(String caType, String serverType, String clientType) throws Exception {
    var ca = OpensslCertificate.ca(tempDir, caType);
    var own = ca.issue(serverType);
    var client = ca.issue(clientType);
    for (String version : TlsParameters.DEFAULT.protocols()) {
      if (serverType.equals("P-521") && version.equals(TlsParameters.TLS_1_2)) {
        continue; // TLS 1.2 needs the certificate's curve among the client's key exchange groups.
      }
      var only = new TlsParameters(List.of(version), TlsParameters.DEFAULT.cipherSuites());
      try (TlsServer server = server(own.trusting(ca).restrictedTo(only));
          HttpsClient jdk = HttpsClient.create(client.trusting(ca))) {
        URI uri = uri("localhost", server);
        assertThat(getWithBoringSsl(client.trusting(ca), uri)).isEqualTo("ok");
        var request = HttpRequest.newBuilder(uri).build();
        assertThat(jdk.send(request, HttpResponse.BodyHandlers.ofString()).body()).isEqualTo("ok");
        var curl =
            ExternalCommand.run(
                "",
                "curl",
                "-sS",
                "--cacert",
                ca.chain().toString(),
                "--cert",
                client.chain().toString(),
                "--key",
                client.key().toString(),
                uri.toString());
        assertThat(curl.output()).as(version).isEqualTo("ok");
      }
    }
  }

  @Test
  void verifiesChainsOfAnEd25519Ca() throws Exception {
    var ca = OpensslCertificate.ca(tempDir, "ed25519");
    var other = OpensslCertificate.ca(tempDir, "ed25519");
    TlsIdentity client = ca.issue("ed25519").trusting(ca);
    TlsIdentity serverOnly = ca.issue("ed25519", "extendedKeyUsage=serverAuth").trusting(ca);
    TlsIdentity otherClient = other.issue("ed25519").trusting(ca);
    TlsIdentity trustsOther = ca.issue("ed25519").trusting(other);
    try (TlsServer server = server(serverOnly)) {
      URI uri = uri("localhost", server);
      assertThat(getWithBoringSsl(client, uri)).isEqualTo("ok");
      assertThatThrownBy(() -> getWithBoringSsl(client, uri("127.0.0.1", server)))
          .hasStackTraceContaining("no subject alternative name matches 127.0.0.1");
      assertThatThrownBy(() -> getWithBoringSsl(trustsOther, uri))
          .hasStackTraceContaining("which is not trusted here");
      assertThatThrownBy(() -> getWithBoringSsl(otherClient, uri)).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> getWithBoringSsl(serverOnly, uri)).isInstanceOf(IOException.class);
    }
  }
}
