package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import javax.net.ssl.SSLException;
import kontiki.orchestrator.apiserver.CertificateLayout.Trait;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.HttpRequester;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.InsecureHttpClient;
import kontiki.pki.transport.ServerVerification;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client of webhooks and APIServices must trust the same servers as kubectl, which is Go. */
class ForeignCertificatesTest {
  /** What cert-manager's SelfSigned issuer makes of Kubebuilder's default Certificate. */
  private static final List<Set<Trait>> KUBEBUILDER =
      List.of(Set.of(Trait.NO_SUBJECT, Trait.CRITICAL_SAN, Trait.RSA));

  @TempDir Path directory;

  @Test
  void everyClientAcceptsACertificateWithoutNames() throws Exception {
    CertificateLayout layout = CertificateLayout.of(KUBEBUILDER);
    TlsIdentity identity = TlsIdentity.ofPem(null, null, layout.bundle());
    try (TlsServer server = start(layout);
        HttpsClient ofKubeconfig = HttpsClient.create(identity);
        HttpsClient skipping = HttpsClient.createForServer(identity, ServerVerification.skip("a"));
        InsecureHttpClient ofPodProxy = new InsecureHttpClient()) {
      assertThat(List.<HttpRequester>of(ofKubeconfig, skipping, ofPodProxy))
          .allMatch(client -> connects(client, server));
    }
    assertThat(compare(KUBEBUILDER, true)).isTrue();
    assertThat(compare(KUBEBUILDER, false)).isTrue();
    assertThat(compare(List.of(Set.of(Trait.NO_SUBJECT, Trait.EXPIRED)), true)).isFalse();
    assertThat(compare(List.of(Set.of(Trait.NO_SUBJECT, Trait.OTHER_SAN)), false)).isFalse();
    assertThat(compare(List.of(Set.of(Trait.NO_SUBJECT, Trait.NOT_IN_BUNDLE)), true)).isFalse();
    assertThat(compare(List.of(Set.of(Trait.AFTER_MALFORMED_BLOCKS), Set.of()), true)).isTrue();
  }

  @Test
  void theClustersOwnSetsStillNeedNames() throws Exception {
    Path file =
        Files.writeString(directory.resolve("ca.crt"), CertificateLayout.of(KUBEBUILDER).bundle());
    assertThatExceptionOfType(PkiException.class)
        .isThrownBy(() -> TlsIdentity.trusting(file))
        .withMessageContaining("empty issuer or subject");

    CertificateLayout nameless = CertificateLayout.of(List.of(Set.of(), Set.of(Trait.NO_SUBJECT)));
    Files.writeString(file, nameless.bundle());
    X509Certificate[] chain =
        Pem.foreignCertificates(nameless.chain(), "chain").toArray(X509Certificate[]::new);
    assertThatThrownBy(
            () -> TlsIdentity.trusting(file).trustManager().checkClientTrusted(chain, "EC"))
        .isInstanceOf(CertificateException.class);
  }

  @Test
  @Tag("long")
  void eachTraitOfEachCertificateHasTheSameEffect() throws Exception {
    for (int length : List.of(1, 3)) {
      for (int position = 0; position < length; position++) {
        for (Trait trait : Trait.values()) {
          List<Set<Trait>> traits = plain(length);
          traits.get(position).add(trait);
          compare(traits, true);
        }
      }
    }
  }

  @Test
  @Tag("long")
  void randomChainsHaveTheSameResult() throws Exception {
    Random random = new Random(Long.getLong("seed", 1));
    List<Boolean> results = new ArrayList<>();
    for (int i = 0; i < Integer.getInteger("chains", 100); i++) {
      List<Set<Trait>> traits = plain(1 + random.nextInt(4));
      traits.stream().filter(_ -> random.nextBoolean()).forEach(each -> each.add(Trait.NO_SUBJECT));
      for (int count = random.nextInt(4); count > 0; count--) {
        traits
            .get(random.nextInt(traits.size()))
            .add(Trait.values()[random.nextInt(Trait.values().length)]);
      }
      results.add(compare(traits, random.nextBoolean()));
    }
    assertThat(results).contains(true, false);
  }

  private static List<Set<Trait>> plain(int length) {
    List<Set<Trait>> traits = new ArrayList<>();
    while (traits.size() < length) {
      traits.add(EnumSet.noneOf(Trait.class));
    }
    return traits;
  }

  /** Asserts that both clients agree, and returns whether they trust the server. */
  private boolean compare(List<Set<Trait>> traits, boolean byName) throws Exception {
    CertificateLayout layout = CertificateLayout.of(traits);
    Path bundle = Files.writeString(directory.resolve("ca.crt"), layout.bundle());
    ServerVerification verification =
        new ServerVerification(byName ? CertificateLayout.HOST : null, layout.bundle());
    try (TlsServer server = start(layout);
        HttpsClient client =
            HttpsClient.createForServer(
                TlsIdentity.ofPem(null, null, layout.bundle()), verification)) {
      KubectlRunner.Result kubectl =
          new KubectlRunner(KubectlRunner.all().getLast(), Path.of("/dev/null"), directory, "")
              .run(
                  "get",
                  "--raw=/",
                  "--token=none",
                  "--server=" + url(server),
                  "--certificate-authority=" + bundle,
                  "--tls-server-name=" + (byName ? CertificateLayout.HOST : ""));
      assertThat(kubectl.output()).as("%s", traits).containsAnyOf("hello", "x509: ");
      assertThat(connects(client, server))
          .as("%s by name=%s, kubectl: %s", traits, byName, kubectl.output())
          .isEqualTo(kubectl.code() == 0);
      return kubectl.code() == 0;
    }
  }

  private static TlsServer start(CertificateLayout layout) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
        .identity(TlsIdentity.ofPem(layout.chain(), layout.key(), layout.bundle()))
        .clientAuth(TlsServer.ClientAuth.NONE)
        .http(exchange -> exchange.respond(200, "hello"))
        .start();
  }

  private static URI url(TlsServer server) {
    return URI.create("https://127.0.0.1:" + server.addresses().getFirst().getPort());
  }

  private static boolean connects(HttpRequester client, TlsServer server) {
    try {
      return client.send(HttpRequest.newBuilder(url(server)).build()).statusCode() == 200;
    } catch (SSLException rejected) {
      return false;
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
