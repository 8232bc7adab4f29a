package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.internal.tls.PeerCertificateCheck;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are rejected although a trusted CA signed their certificates. */
@Timeout(60)
class AdmissionTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  @TempDir Path tempDir;
  private TestPki pki;

  @BeforeEach
  void createCertificates() {
    pki = TestPki.create(tempDir.resolve("pki"));
  }

  @Test
  void rejectsRevokedClientAfterCrlReload() throws IOException, InterruptedException {
    Path lists = tempDir.resolve("crl.pem");
    OpensslCrlGenerator crlGenerator = new OpensslCrlGenerator(tempDir, pki.directory(), SET);
    crlGenerator.write(lists);
    TlsIdentity identity = identity(new Admission(Optional.of(lists), List.of(), List.of()));
    try (TlsServer server = server(identity)) {
      assertThat(call(server, pki.admin())).isEqualTo("hello");
      crlGenerator.revoke("admin");
      crlGenerator.write(lists);
      identity.reload();
      assertThatThrownBy(() -> call(server, pki.admin()))
          .isInstanceOf(StatusRuntimeException.class);
      assertThat(call(server, pki.identity(SET, "scheduler"))).isEqualTo("hello");
      // A malformed CRL file does not readmit revoked clients.
      Files.writeString(lists, "nonsense");
      assertThat(identity.reload()).isFalse();
      assertThatThrownBy(() -> call(server, pki.admin()))
          .isInstanceOf(StatusRuntimeException.class);
      assertThatThrownBy(() -> identity(new Admission(Optional.of(lists), List.of(), List.of())))
          .isInstanceOf(PkiException.class)
          .hasMessageContaining("crl.pem");
    }
  }

  @Test
  void admitsOnlyAllowedNames() throws IOException {
    Admission named = new Admission(Optional.empty(), List.of("x", "kubernetes-admin"), List.of());
    try (TlsServer server = server(identity(named))) {
      assertThat(call(server, pki.admin())).isEqualTo("hello");
      assertThatThrownBy(() -> call(server, pki.identity(SET, "scheduler")))
          .isInstanceOf(StatusRuntimeException.class);
    }
    Admission hosts = new Admission(Optional.empty(), List.of(), List.of("LOCALHOST"));
    try (TlsServer server = server(identity(hosts))) {
      assertThatThrownBy(() -> call(server, pki.admin()))
          .isInstanceOf(StatusRuntimeException.class);
    }
  }

  @Test
  void certificateIsValidForItsSans() throws Exception {
    var own = new X509Certificate[] {pki.server().certificateChain().getFirst()};
    for (String good : List.of("localhost", "LocalHost", "127.0.0.1")) {
      new PeerCertificateCheck(List.of(), List.of(), List.of("other.example", good)).check(own);
    }
    for (String bad : List.of("host", "a.localhost", "127.0.0.2")) {
      assertThatThrownBy(
              () -> new PeerCertificateCheck(List.of(), List.of(), List.of(bad)).check(own))
          .hasMessageContaining("it is not valid for any of [" + bad + "]");
    }
  }

  private TlsIdentity identity(Admission admission) {
    return TlsIdentity.load(
        admission,
        pki.directory().certificate(SET, "apiserver"),
        pki.directory().key(SET, "apiserver"),
        pki.directory().caCertificate(SET));
  }

  private static TlsServer server(TlsIdentity identity) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress("127.0.0.1", 0))
        .identity(identity)
        .http(exchange -> exchange.respond(200, "ok"))
        .grpc(List.of(new EchoService().definition()))
        .start();
  }

  private static String call(TlsServer server, TlsIdentity client) {
    URI uri = URI.create("https://localhost:" + server.addresses().getFirst().getPort());
    ManagedChannel channel = GrpcChannels.open(List.of(uri), client);
    try {
      byte[] response =
          ClientCalls.blockingUnaryCall(
              channel, EchoService.UNARY, CallOptions.DEFAULT, "hello".getBytes(UTF_8));
      return new String(response, UTF_8);
    } finally {
      channel.shutdownNow();
    }
  }
}
