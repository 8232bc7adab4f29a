package kontiki.kvstore.server;

import static kontiki.kvstore.server.FlagCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import javax.net.ssl.SSLSocket;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each TLS flag takes effect or is reported, and peers on Unix sockets. */
class TransportFlagsTest {
  private static final String PEER_CERT =
      "--peer-cert-file $DIR/pki/store-peer/m1.crt --peer-key-file $DIR/pki/store-peer/m1.key ";
  private static final String CLIENT_CERT =
      "--cert-file $DIR/pki/store-client/m1.crt --key-file $DIR/pki/store-client/m1.key ";
  private static final String UNVERIFIED = "clients are not verified";
  private static final String TWO =
      "--initial-cluster m1=https://127.0.0.1:$4,m2=https://127.0.0.1:$5 ";
  private static final String FIRST = member(1, "https://127.0.0.1:$4");
  private static final String SECOND = member(2, "https://127.0.0.1:$5");
  private static final String TLS_CLIENTS =
      member(1, "http://127.0.0.1:$4") + "--listen-client-urls https://127.0.0.1:$1 ";
  private static final String UNAUTHENTICATED = "peers are not authenticated";

  private PkiDirectory pki;
  @TempDir Path directory;
  private FlagCluster cluster;

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new FlagCluster(directory);
    pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(
                List.of(
                    new ClusterPlan.Member("m1", List.of("127.0.0.1", "localhost")),
                    new ClusterPlan.Member("m2", List.of("m2.test"))),
                List.of(),
                List.of()),
            EnumSet.of(CertificateSet.STORE_CLIENT, CertificateSet.STORE_PEER),
            InstantSource.system());
    Files.copy(pki.caCertificate(CertificateSet.STORE_PEER), directory.resolve("system-ca.crt"));
  }

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Test
  @Tag("long")
  void membersJoinAndReplicateOverUnixSockets() throws InterruptedException {
    String first = "--initial-cluster m1=unix://$DIR/1.sock";
    cluster.startAll(member(1, "unix://$DIR/1.sock") + first);
    try (KvClient client = cluster.client(1)) {
      client
          .cluster()
          .memberAdd(
              MemberAddRequest.newBuilder()
                  .addPeerURLs(cluster.expand("unix://$DIR/2.sock"))
                  .build());
    }
    String second =
        member(2, "unix://$DIR/2.sock")
            + first
            + ",m2=unix://$DIR/2.sock --initial-cluster-state existing";
    cluster.startAll(second);
    cluster.assertReplicates(2, 1);
    cluster.stopAll();
    cluster.startAll(member(1, "unix://$DIR/1.sock") + first, second);
    cluster.assertReplicates(1, 2);
    assertThat(cluster.warnings()).anyMatch(warning -> warning.startsWith(UNAUTHENTICATED));
  }

  @Test
  @Tag("long")
  void peerCertificateWithoutCaFileWorksWithWarning() throws InterruptedException {
    cluster.startAll(FIRST + TWO + PEER_CERT, SECOND + TWO + PEER_CERT);
    cluster.assertReplicates(1, 2);
    assertThat(cluster.warnings())
        .filteredOn(warning -> warning.startsWith(UNAUTHENTICATED))
        .hasSize(2);
  }

  @Test
  void withoutCaFilePeersAreVerifiedAgainstSystemCas() {
    Path system = directory.resolve("system-ca.crt");
    EtcdConfig.Certificates open = cluster.config(FIRST + PEER_CERT).peers().tls();
    assertThat(open.trust()).isNull();
    assertThat(open.outgoing().trust()).isEqualTo(system);
    assertThat(
            cluster
                .config(FIRST + PEER_CERT + "--peer-client-cert-auth --peer-cert-allowed-cn m1")
                .peers()
                .tls()
                .trust())
        .isEqualTo(system);
    assertThat(cluster.warnings())
        .last()
        .asString()
        .contains("peers are admitted with a certificate from any CA in " + system);
  }

  @Test
  @Tag("long")
  void presentsPeerClientCertificateToOtherMembers() throws InterruptedException {

    String ca = "--peer-trusted-ca-file $DIR/system-ca.crt ";
    cluster.startAll(FIRST + ca + PEER_CERT + "--initial-cluster m1=https://127.0.0.1:$4");
    try (KvClient client = cluster.client(1)) {
      client
          .cluster()
          .memberAdd(
              MemberAddRequest.newBuilder()
                  .addPeerURLs(cluster.expand("https://127.0.0.1:$5"))
                  .setIsLearner(true)
                  .build());
    }
    String second =
        SECOND
            + TWO
            + ca
            + "--initial-cluster-state existing --peer-cert-file $DIR/pki/store-client/m1.crt"
            + " --peer-key-file $DIR/pki/store-client/m1.key ";
    // Joining fetches the member list from the first member, which trusts only the peer CA.
    cluster.start(second + PEER_CERT.replace("--peer-", "--peer-client-"));
    assertThat(directory.resolve("m2/member/joined")).exists();
  }

  @Test
  void refusesRestrictionsThatCannotBeEnforced() {
    assertRefused(FIRST + PEER_CERT + "--peer-cert-allowed-cn m1", "cannot be enforced");
    assertRefused(TLS_CLIENTS + "--auto-tls --client-cert-allowed-cn ann", "cannot be enforced");
    assertRefused(TLS_CLIENTS + "--auto-tls --client-cert-auth", "cannot be enforced");
    assertRefused(
        TLS_CLIENTS + "--auto-tls --tls-min-version TLS1.3 --tls-max-version TLS1.2",
        "is greater than");
    assertRefused(
        TLS_CLIENTS
            + "--auto-tls --tls-max-version TLS1.2 --cipher-suites TLS_RSA_WITH_RC4_128_SHA",
        "has no supported TLS 1.2 suite");
  }

  @Test
  void refusesClientFlagsWithPlainUrlsUnlessLocalAndBesideTls() {
    cluster.config(member(1, "http://127.0.0.1:$4"));
    assertThat(cluster.warnings()).isEmpty();
    assertRefusedUnlessSkipped(member(1, "http://127.0.0.1:$4"), "client-cert-auth", "true");
    String flags =
        member(1, "http://127.0.0.1:$4") + CLIENT_CERT + "--listen-client-urls https://0.0.0.0:$1,";
    assertRefusedUnlessSkipped(flags + "http://0.0.0.0:$2 ", "trusted-ca-file", "ca");
    cluster.config(flags + "http://127.0.0.1:$2 --trusted-ca-file ca");
    assertLastWarning("admitted without a certificate");
  }

  private void assertRefusedUnlessSkipped(String others, String name, String value) {
    String flags = others + "--" + name + "=" + value;
    assertRefused(flags + " --skip-setting=other", "--skip-setting=" + name);
    cluster.config(flags + " --skip-setting=" + name);
    assertLastWarning(name + " is not enforced");
  }

  @Test
  void refusesToTrustSystemCasByAccident() {
    assertRefused(
        TLS_CLIENTS + CLIENT_CERT + "--client-cert-auth --trusted-ca-file=",
        "--trusted-ca-file is empty");
    assertRefused(TLS_CLIENTS + CLIENT_CERT + "--client-cert-auth", "a public CA");
    String peers = FIRST + PEER_CERT + "--peer-client-cert-auth ";
    assertRefused(
        peers + "--peer-cert-allowed-cn m1 --peer-trusted-ca-file=",
        "--peer-trusted-ca-file is empty");
    assertRefused(peers, "any public CA");
    assertRefused(peers + "--peer-crl-file crl", "any public CA");
    assertThat(
            cluster
                .config(TLS_CLIENTS + CLIENT_CERT + "--trusted-ca-file=")
                .clients()
                .tls()
                .trust())
        .isNull();
    assertThat(cluster.config(FIRST + PEER_CERT + "--peer-trusted-ca-file=").peers().tls().trust())
        .isNull();
  }

  @Test
  void refusesPeerFlagsWithoutEffect() {
    for (String peers : List.of(FIRST + "--peer-auto-tls ", member(1, "http://127.0.0.1:$4"))) {
      assertRefusedUnlessSkipped(peers, "peer-client-cert-auth", "true");
      for (String name :
          List.of("trusted-ca-file", "crl-file", "cert-allowed-cn", "cert-allowed-hostname")) {
        assertRefusedUnlessSkipped(peers, "peer-" + name, "x");
      }
    }
  }

  @Test
  void refusesClientFlagsWithoutEffect() {
    for (String certificate : List.of(CLIENT_CERT, "--auto-tls ")) {
      for (String name : List.of("client-crl-file", "client-cert-allowed-hostname")) {
        assertRefusedUnlessSkipped(TLS_CLIENTS + certificate, name, "x");
      }
    }
    assertRefused(
        TLS_CLIENTS + "--auto-tls --client-cert-auth --trusted-ca-file=ca",
        "--skip-setting=client-cert-auth,trusted-ca-file");
  }

  @Test
  void autoTlsDoesNotVerifyClients() throws IOException {
    cluster.start(
        TLS_CLIENTS
            + "--auto-tls --trusted-ca-file $DIR/pki/store-client/ca.crt --host-whitelist db.test"
            + " --skip-setting trusted-ca-file");
    assertThat(request("TLSv1.3", null, CertificateSet.STORE_PEER)).contains(" 200 ");
    assertThat(cluster.warnings())
        .anySatisfy(
            warning -> assertThat(warning).contains(UNVERIFIED, "trusted-ca-file is not enforced"));
  }

  @Test
  void plainClientUrlsNeedNoCaOrCrlFile() throws IOException {
    for (String certificate : List.of(CLIENT_CERT, "--auto-tls ")) {
      EtcdConfig config =
          cluster.config(
              FIRST
                  + PEER_CERT
                  + certificate
                  + "--trusted-ca-file no --client-crl-file no --skip-setting"
                  + " trusted-ca-file,client-crl-file");
      assertThat(MemberCertificates.forClients(config, InstantSource.system()).trustAnchors())
          .isEmpty();
    }
  }

  @Test
  void unusablePeerClientCertificateFallsBackToPeerCertificate() throws IOException {
    String flags = FIRST + PEER_CERT + "--peer-trusted-ca-file $DIR/system-ca.crt ";
    String other = PEER_CERT.replace("--peer-", "--peer-client-").replace("m1", "m2");
    InstantSource now = InstantSource.system();
    assertThat(outgoingCertificate(flags + other, now))
        .isNotEqualTo(outgoingCertificate(flags, now));
    assertThat(cluster.warnings()).isEmpty();
    for (String unusable :
        List.of(
            "--peer-client-cert-file $DIR/pki/store-peer/m2.crt",
            "--peer-client-key-file $DIR/pki/store-peer/m2.key",
            other.replace("m2", "missing"),
            other.replace(".crt", ".key"),
            other.replace("store-peer", "store-client"),
            other + "--peer-cert-allowed-cn m1")) {
      int warnings = cluster.warnings().size();
      assertThat(outgoingCertificate(flags + unusable, now))
          .as(unusable)
          .isEqualTo(outgoingCertificate(flags, now));
      assertThat(cluster.warnings()).hasSizeGreaterThan(warnings);
      assertLastWarning("using --peer-cert-file");
    }
    InstantSource later = InstantSource.offset(now, Duration.ofDays(40_000));
    assertThat(outgoingCertificate(flags + other, later))
        .isEqualTo(outgoingCertificate(flags, now));
    assertLastWarning("expired", "using --peer-cert-file");
  }

  private X509Certificate outgoingCertificate(String flags, InstantSource clock)
      throws IOException {
    EtcdConfig.Certificates files = cluster.config(flags).peers().tls();
    TlsIdentity listener = MemberCertificates.forPeers(files, InstantSource.system());
    return MemberCertificates.forOutgoing(files, listener, clock).certificateChain().getFirst();
  }

  @Test
  void warnsIfCipherSuitesDisableTls12() throws IOException {
    String flags = TLS_CLIENTS + CLIENT_CERT + "--cipher-suites ";
    InstantSource now = InstantSource.system();
    MemberCertificates.forClients(
        cluster.config(flags + "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"), now);
    assertThat(cluster.warnings()).isEmpty();
    assertThat(
            cluster
                .config(flags + "TLS_AES_128_GCM_SHA256")
                .clients()
                .tls()
                .parameters()
                .protocols())
        .containsExactly("TLSv1.3");
    assertLastWarning("--cipher-suites", "TLS 1.2 is disabled");
    MemberCertificates.forClients(
        cluster.config(flags + "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"), now);
    assertLastWarning("--cipher-suites has no suite for the EC key", "TLS 1.2 is disabled");
  }

  @Test
  void tlsLimitsApplyToEveryPeerScheme() {
    for (String url : List.of("http://127.0.0.1:$4", "unix://$DIR/1.sock")) {
      assertThat(
              cluster
                  .config(member(1, url) + "--tls-min-version TLS1.3")
                  .peers()
                  .tls()
                  .parameters()
                  .protocols())
          .containsExactly("TLSv1.3");
    }
  }

  private void assertLastWarning(String... parts) {
    assertThat(cluster.warnings()).last().asString().contains(parts);
  }

  @Test
  void enforcesTlsVersionsAndCipherSuites() throws IOException {
    String allowed = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    cluster.start(TLS_CLIENTS + "--auto-tls --tls-max-version TLS1.2 --cipher-suites " + allowed);
    assertThat(request("TLSv1.2", allowed, CertificateSet.STORE_CLIENT)).contains(" 200 ");
    assertThatThrownBy(() ->
            request(
                "TLSv1.2",
                "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                CertificateSet.STORE_CLIENT))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> request("TLSv1.3", null, CertificateSet.STORE_CLIENT))
        .isInstanceOf(IOException.class);
    cluster.stopAll();
    cluster.start(TLS_CLIENTS + "--auto-tls --tls-min-version TLS1.3");
    assertThat(request("TLSv1.3", null, CertificateSet.STORE_CLIENT)).contains(" 200 ");
    assertThatThrownBy(() -> request("TLSv1.2", allowed, CertificateSet.STORE_CLIENT))
        .isInstanceOf(IOException.class);
  }

  @Test
  void oneAddressServesBothTlsAndPlaintext() throws Exception {
    cluster.startAll(
        member(1, "http://127.0.0.1:$4")
            + "--initial-cluster m1=http://127.0.0.1:$4 "
            + CLIENT_CERT
            + "--trusted-ca-file $DIR/pki/store-client/ca.crt "
            + "--listen-client-urls http://127.0.0.1:$1,https://127.0.0.1:$1");
    cluster.assertReplicates(1, 1);
    assertThat(cluster.http(1, "GET /version", "")).contains("etcdserver");
    assertThat(request("TLSv1.3", null, CertificateSet.STORE_CLIENT)).contains("etcdserver");
    assertThatThrownBy(() -> request("TLSv1.2", null, CertificateSet.STORE_PEER))
        .isInstanceOf(IOException.class);
  }

  private String request(String protocol, @Nullable String suite, CertificateSet set)
      throws IOException {
    String name = set == CertificateSet.STORE_CLIENT ? "kv" : "m1";
    TlsIdentity identity =
        TlsIdentity.withoutVerification(pki.certificate(set, name), pki.key(set, name));
    try (SSLSocket socket =
        (SSLSocket)
            identity.sslContext().getSocketFactory().createSocket("127.0.0.1", cluster.port(1))) {
      socket.setEnabledProtocols(new String[] {protocol});
      if (suite != null) {
        socket.setEnabledCipherSuites(new String[] {suite});
      }
      socket
          .getOutputStream()
          .write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void assertRefused(String flags, String reason) {
    assertThatThrownBy(() -> cluster.config(flags))
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining(reason);
  }
}
