package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server with curl, openssl and raw sockets. */
@Timeout(60)
class TlsServerToolsTest {
  @TempDir static Path tempDir;
  private static TestPki pki;
  private TlsServer server;

  @BeforeAll
  static void createPki() {
    pki = TestPki.create(tempDir.resolve("pki"));
  }

  @BeforeEach
  void start() throws IOException {
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(pki.server())
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .http(TlsServerToolsTest::respond)
            .start();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static void respond(HttpExchange x) throws IOException {
    switch (x.path()) {
      case "/early" -> x.respond(403, "no\n");
      case "/size" -> x.respond(200, x.body().readAllBytes().length + " " + x.protocol() + "\n");
      case "/stream" -> {
        try (ResponseBody out = x.stream(200, Headers.of("content-type", "text/plain"))) {
          for (int i = 0; i < 3; i++) {
            out.write("line\n".getBytes(UTF_8));
            out.flush();
          }
        }
      }
      default -> x.respond(200, x.method() + " " + x.protocol() + "\n");
    }
  }

  private int port() {
    return server.addresses().getFirst().getPort();
  }

  private ExternalCommand curl(String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "--max-time",
                "20",
                "--cacert",
                pki.directory().caCertificate(CertificateSet.API_SERVER).toString(),
                "--cert",
                pki.directory().certificate(CertificateSet.API_SERVER, "admin").toString(),
                "--key",
                pki.directory().key(CertificateSet.API_SERVER, "admin").toString()));
    command.addAll(Arrays.asList(arguments));
    return ExternalCommand.run("", command.toArray(String[]::new));
  }

  private String url(String path) {
    return "https://localhost:" + port() + path;
  }

  @ParameterizedTest
  @CsvSource({"--http1.1,HTTP/1.1", "--http2,HTTP/2.0", "--http1.0,HTTP/1.0"})
  void servesCurl(String option, String protocol) throws Exception {
    ExternalCommand twice = curl(option, url("/"), url("/"));
    assertThat(twice.output()).isEqualTo("GET " + protocol + "\n" + "GET " + protocol + "\n");
    assertThat(curl(option, url("/stream")).output()).isEqualTo("line\nline\nline\n");
    assertThat(curl(option, "-I", url("/")).output()).contains("200").doesNotContain("HEAD");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--http1.1", "--http2"})
  void supportsExpectContinue(String option) throws Exception {
    Path body = Files.write(tempDir.resolve("body"), new byte[3 << 20]);
    // Without 100 Continue, curl reaches its time limit before it sends the body.
    ExternalCommand sent =
        curl(
            option,
            "-H",
            "Expect: 100-continue",
            "--expect100-timeout",
            "60",
            "--data-binary",
            "@" + body,
            url("/size"));
    assertThat(sent.output()).startsWith((3 << 20) + " HTTP/");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--http1.1", "--http2"})
  void respondsBeforeBodyArrives(String option) throws Exception {
    Path body = Files.write(tempDir.resolve("body"), new byte[30 << 20]);
    ExternalCommand sent =
        curl(option, "--data-binary", "@" + body, url("/early"), "-w", "%{http_code}");
    assertThat(sent.output()).contains("no\n403");
  }

  /** Common clients recognize a wrong CA by this alert; {@code internal_error} gives no hint. */
  @Test
  void sendsUnknownCaAlertToUntrustedClient() throws Exception {
    assertUnknownCa(pki.directory(), CertificateSet.STORE_CLIENT, "kv");
  }

  @Test
  void sendsUnknownCaAlertForOtherCaWithSameName() throws Exception {
    assertUnknownCa(
        TestPki.create(tempDir.resolve("old")).directory(), CertificateSet.API_SERVER, "admin");
  }

  private void assertUnknownCa(PkiDirectory client, CertificateSet set, String name)
      throws Exception {
    int port = server.addresses().getFirst().getPort();
    ExternalCommand refused =
        ExternalCommand.run(
            "",
            "curl",
            "-sS",
            "--cacert",
            pki.directory().caCertificate(CertificateSet.API_SERVER).toString(),
            "--cert",
            client.certificate(set, name).toString(),
            "--key",
            client.key(set, name).toString(),
            "https://127.0.0.1:" + port + "/size");
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.output()).contains("unknown ca");
  }

  @Test
  void sendsErrorToPlainHttpClient() throws Exception {
    ExternalCommand plain =
        ExternalCommand.run("", "curl", "-sS", "--http0.9", "http://127.0.0.1:" + port() + "/");
    assertThat(plain.output()).isEqualTo("Client sent an HTTP request to an HTTPS server.\n");
  }

  @Test
  void negotiatesHybridOrEllipticCurveGroup() throws Exception {
    String[] client = {
      "openssl",
      "s_client",
      "-connect",
      "127.0.0.1:" + port(),
      "-servername",
      "localhost",
      "-verify_return_error",
      "-CAfile",
      pki.directory().caCertificate(CertificateSet.API_SERVER).toString(),
      "-alpn",
      "h2"
    };
    ExternalCommand modern = ExternalCommand.run("Q\n", client);
    assertThat(modern.output()).contains("TLSv1.3", "Verify return code: 0 (ok)", "protocol: h2");
    List<String> older = new ArrayList<>(List.of(client));
    older.add("-tls1_2");
    assertThat(ExternalCommand.run("Q\n", older.toArray(String[]::new)).output())
        .contains("TLSv1.2, Cipher");
    older.set(older.size() - 1, "-tls1_1");
    assertThat(ExternalCommand.run("Q\n", older.toArray(String[]::new)).output())
        .contains("no peer cert");
  }

  @Test
  void rejectedClientGetsAlertEvenIfItKeepsSending() throws Exception {
    TlsIdentity untrusted =
        TlsIdentity.load(
            pki.directory().certificate(CertificateSet.STORE_CLIENT, "kv"),
            pki.directory().key(CertificateSet.STORE_CLIENT, "kv"),
            pki.directory().caCertificate(CertificateSet.API_SERVER));
    try (Socket socket =
        untrusted.sslContext().getSocketFactory().createSocket("127.0.0.1", port())) {
      socket.setSoTimeout(20_000);
      // Enough data to arrive after the rejection, when unread input would cause a reset.
      for (int i = 0; i < 200; i++) {
        socket.getOutputStream().write(new byte[512]);
      }
      assertThatThrownBy(() -> socket.getInputStream().read())
          .isInstanceOf(SSLHandshakeException.class)
          .hasMessageContaining("unknown_ca");
    }
  }

  @Test
  void closesConnectionOnHandshakeTimeout() throws Exception {
    try (TlsServer impatient =
            TlsServer.builder()
                .listen(new InetSocketAddress("127.0.0.1", 0))
                .identity(pki.server())
                .limits(TransportLimits.DEFAULT.withHandshake(Duration.ofMillis(300)))
                .http(TlsServerToolsTest::respond)
                .start();
        Socket silent = new Socket("127.0.0.1", impatient.addresses().getFirst().getPort())) {
      silent.setSoTimeout(20_000);
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void closesConnectionOnGarbage() throws Exception {
    try (Socket odd = new Socket("127.0.0.1", port())) {
      odd.setSoTimeout(20_000);
      odd.getOutputStream().write("SSH-2.0-nobody\r\n".getBytes(UTF_8));
      try (InputStream in = odd.getInputStream()) {
        assertThat(in.readAllBytes().length).isLessThan(64);
      }
    }
  }

  @Test
  void reportsPortInUse() {
    assertThatThrownBy(() ->
            TlsServer.builder()
                .listen(server.addresses().getFirst())
                .identity(pki.server())
                .http(TlsServerToolsTest::respond)
                .start())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot listen on 127.0.0.1:" + port())
        .hasMessageContaining("in use");
  }
}
