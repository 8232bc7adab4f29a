package kontiki.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import kontiki.node.gateway.gatewayapi.GatewayApiSnapshot;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.gatewayapi.HostClaimHistory;
import kontiki.node.gateway.gatewayapi.TranslationContext;
import kontiki.node.gateway.gatewayapi.TranslationResult;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.wire.GatewayLimits;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.node.gateway.wire.SniCertificateSelector;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.Pem;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS from Secrets and Gateways to real handshakes on loopback. */
class TlsSecretsTest {
  private static final Identity ROOT = Identity.of("root", "secp256r1", null);
  private static final Identity INTERMEDIATE = Identity.of("middle", "secp256r1", ROOT);
  private static final Identity SHOP = Identity.of("shop", "secp256r1", INTERMEDIATE);
  private static final Identity OTHER = Identity.of("other", "secp256r1", null);

  private static final String GATEWAY =
      """
      {'metadata': {'namespace': 'default', 'name': 'g'}, 'spec': {'gatewayClassName': 'c',
        'tls': {'frontend': {'default': {'validation': {'mode': '%s',
          'caCertificateRefs': [{'kind': 'ConfigMap', 'name': 'ca'}]}}}},
        'listeners': [{'name': 'a', 'port': 443, 'protocol': 'HTTPS', 'hostname': 'closed.test',
          'tls': {'certificateRefs': [{'name': 'tls'}]}}]}}
      """;
  private static final String ROUTE =
      """
      {'metadata': {'namespace': 'default', 'name': 'r'}, 'spec': {'parentRefs': [{'name': 'g'}],
        'rules': [{'filters': [{'type': 'RequestRedirect', 'requestRedirect': {'hostname': 'inside.test'}}]}]}}
      """;

  private final Map<String, Secret> secrets = new HashMap<>();
  private final CertificateCache certificateCache =
      new CertificateCache(Instant.now(), name -> Optional.ofNullable(secrets.get(name)));
  private volatile IngressRequestRouter router = RouteTable.EMPTY;
  private volatile SniCertificateSelector certificates = certificateCache.fallbackOnly();
  private final GatewayServer server =
      GatewayServer.start(
          List.of(),
          List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
          new GatewayServer.DynamicConfig(() -> router, () -> certificates, address -> false),
          GatewayLimits.DEFAULT,
          new PrometheusRegistry());
  private int version;
  private boolean sentCertificate;
  private String mode = "AllowValidOnly";

  TlsSecretsTest() throws IOException {}

  private record Identity(KeyPair keys, X509Certificate certificate) {
    static Identity of(String name, String algorithm, @Nullable Identity issuer) {
      try {
        KeyPairGenerator generator =
            KeyPairGenerator.getInstance(algorithm.startsWith("secp") ? "EC" : algorithm);
        if (algorithm.startsWith("secp")) {
          generator.initialize(new ECGenParameterSpec(algorithm));
        } else if (algorithm.equals("RSA")) {
          generator.initialize(2048);
        }
        KeyPair keys = generator.generateKeyPair();
        X500Principal subject = new X500Principal("CN=" + name);
        var built =
            new JcaX509v3CertificateBuilder(
                    issuer == null ? subject : issuer.certificate.getSubjectX500Principal(),
                    BigInteger.ONE,
                    Date.from(Instant.now().minusSeconds(3600)),
                    Date.from(Instant.now().plusSeconds(3600)),
                    subject,
                    keys.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .build(
                    new JcaContentSignerBuilder("SHA256withECDSA")
                        .build((issuer == null ? keys : issuer.keys).getPrivate()));
        return new Identity(keys, new JcaX509CertificateConverter().getCertificate(built));
      } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
        throw new IllegalStateException(e);
      }
    }

    String pem() {
      return Pem.encode(certificate);
    }

    String key() {
      return Pem.encode(keys.getPrivate());
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static <T> List<T> read(Class<T> type, String json) {
    return List.of(Json.read(json.replace('\'', '"').getBytes(UTF_8), type));
  }

  /** Serves closed.test by a listener that validates clients, and open.test as for an Ingress. */
  private void serve(String chain, String key) {
    secrets.put(
        "default/tls",
        new SecretBuilder()
            .withNewMetadata()
            .withResourceVersion(String.valueOf(++version))
            .endMetadata()
            .addToData("tls.crt", Base64.getEncoder().encodeToString(chain.getBytes(UTF_8)))
            .addToData("tls.key", Base64.getEncoder().encodeToString(key.getBytes(UTF_8)))
            .build());
    GatewayApiSnapshot objects =
        new GatewayApiSnapshot(
            read(
                GatewayClass.class,
                "{'metadata': {'name': 'c'}, 'spec': {'controllerName': 'kontiki.io/gateway'}}"),
            read(Gateway.class, GATEWAY.formatted(mode)),
            read(HTTPRoute.class, ROUTE),
            List.of(),
            List.of(),
            List.of(),
            List.of());
    TranslationContext environment =
        new TranslationContext(
            new GatewayApiTranslator.AddressConfig(80, 443, List.of(), false),
            certificateCache::state,
            Map.of("default/ca", ROOT.pem()),
            Map.of(),
            "");
    TranslationResult translation =
        new GatewayApiTranslator(objects, environment)
            .translate(
                new BackendResolver(
                    List.of(), List.of(), BackendTlsRules.NONE, ClusterInternalDestinations.CLOSED),
                List.of(),
                HostClaimHistory.NONE);
    router = translation.shared().router(List.of());
    certificates =
        certificateCache.selectorFor(
            translation.shared(),
            Map.of(new HostPattern(HostPattern.Kind.EXACT, "open.test"), "default/tls"));
    certificateCache.dropUnused();
  }

  /** Returns a client that trusts only the root CA. */
  private static SSLContext client(@Nullable Identity own)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("root", ROOT.certificate);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    if (own != null) {
      store.setKeyEntry(
          "own", own.keys.getPrivate(), new char[0], new X509Certificate[] {own.certificate});
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  /** Returns the status code, or "refused" if the connection closes without one. */
  private String request(SSLContext client, String serverName, String host) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            client
                .getSocketFactory()
                .createSocket(
                    InetAddress.getLoopbackAddress(), server.addresses().getFirst().getPort())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(serverName)));
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write(
              ("GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                  .getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      sentCertificate = socket.getSession().getLocalCertificates() != null;
      return response.isEmpty() ? "refused" : response.substring(9, 12);
    } catch (SSLException | SocketException refused) {
      return "refused";
    }
  }

  private void assertServed() throws GeneralSecurityException, IOException {
    assertThat(request(client(null), "open.test", "open.test")).isEqualTo("404");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop middle root",
        "shop root middle",
        "shop shop middle",
        "shop other middle",
        "root middle shop",
        "key shop middle"
      })
  void servesChainInAnyOrder(String order) throws Exception {
    Map<String, String> blocks =
        Map.of(
            "shop",
            SHOP.pem(),
            "middle",
            INTERMEDIATE.pem(),
            "root",
            ROOT.pem(),
            "other",
            OTHER.pem(),
            "key",
            SHOP.key());
    serve(
        Arrays.stream(order.split(" "))
            .map(blocks::get)
            .collect(Collectors.joining("Bag Attributes\r\n")),
        SHOP.key());
    assertServed();
  }

  private static String block(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der));
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "secp256r1", "secp384r1", "secp521r1"})
  void readsOpensslKeyFormats(String algorithm) throws Exception {
    Identity host = Identity.of("shop", algorithm, ROOT);
    serve(host.pem(), host.pem() + host.key());
    assertServed();
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(host.keys.getPrivate().getEncoded());
    var curve = info.getPrivateKeyAlgorithm().getParameters();
    serve(
        host.pem(),
        host.keys.getPrivate() instanceof java.security.interfaces.ECPrivateKey ec
            ? block("EC PARAMETERS", curve.toASN1Primitive().getEncoded())
                + block(
                    "EC PRIVATE KEY",
                    new ECPrivateKey(ec.getParams().getOrder().bitLength(), ec.getS(), curve)
                        .getEncoded())
            : block("RSA PRIVATE KEY", info.parsePrivateKey().toASN1Primitive().getEncoded()));
    assertThat(certificateCache.state("default/tls").problem()).isEmpty();
    assertServed();
  }

  @Test
  void servesAndAcceptsEd25519Keys() throws Exception {
    Identity host = Identity.of("shop", "Ed25519", ROOT);
    serve(host.pem(), host.key());
    assertThat(certificateCache.state("default/tls").problem()).isEmpty();
    SSLContext client = client(Identity.of("client", "Ed25519", ROOT));
    assertThat(request(client, "closed.test", "closed.test")).isEqualTo("302");
  }

  @Test
  void invalidSecretIsReportedAndKeepsLastValidCertificate() throws Exception {
    serve("-----BEGIN CERTIFICATE-----END CERTIFICATE-----", SHOP.key());
    assertThat(certificateCache.state("default/tls").isUsable()).isFalse();
    Identity ed448 = Identity.of("shop", "Ed448", ROOT);
    serve(ed448.pem(), ed448.key());
    assertThat(certificateCache.state("default/tls").problem().orElseThrow())
        .contains("not EC, RSA or Ed25519");

    serve(SHOP.pem() + INTERMEDIATE.pem(), SHOP.key());
    serve(SHOP.pem() + INTERMEDIATE.pem(), OTHER.key());
    assertThat(certificateCache.state("default/tls").problem().orElseThrow())
        .isEqualTo(
            "Secret default/tls: the key does not belong to the certificate; its last valid"
                + " certificate stays in use");
    assertThat(certificateCache.problems(List.of()))
        .map(one -> one.object().getKind() + " " + one.problem().reason())
        .containsExactly("Secret InvalidCertificate");
    assertServed();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"bm90IERFUg==\n-----END CERTIFICATE-----", "!\n-----END CERTIFICATE-----", "MIIB"})
  void chainWithMalformedBlockDoesNotReplaceTheLastValidOne(String rest) throws Exception {
    serve(SHOP.pem() + INTERMEDIATE.pem(), SHOP.key());
    serve(SHOP.pem() + "-----BEGIN CERTIFICATE-----\n" + rest + "\n", SHOP.key());
    assertThat(certificateCache.state("default/tls").problem())
        .hasValueSatisfying(problem ->
            assertThat(problem).startsWith("Secret default/tls: ").endsWith("stays in use"));
    assertServed();
  }

  @Test
  void reportsUnusableSecretOnceOnItsIngress() {
    WarningQueue seen = new WarningQueue();
    IngressEventReporter events = new IngressEventReporter(seen, InstantSource.system());
    List<Ingress> ingresses =
        read(
            Ingress.class,
            "{'metadata': {'namespace': 'default', 'name': 'i'}, 'spec': {'tls': [{'secretName':"
                + " 'none'}]}}");
    certificateCache.state("default/none");
    events.report(certificateCache.problems(ingresses));
    events.report(certificateCache.problems(ingresses));
    assertThat(seen.warnings())
        .containsExactly(
            "i InvalidCertificate Secret default/none does not exist, or its type is not"
                + " kubernetes.io/tls");
    ingresses.getFirst().getMetadata().setResourceVersion("2");
    events.report(certificateCache.problems(ingresses));
    assertThat(seen.warnings()).as("after an edit").hasSize(2);
  }

  @Test
  void insecureFallbackAcceptsEveryClient() throws Exception {
    mode = "AllowInsecureFallback";
    serve(SHOP.pem() + INTERMEDIATE.pem(), SHOP.key());
    assertThat(request(client(null), "closed.test", "closed.test")).isEqualTo("302");
    assertThat(request(client(OTHER), "closed.test", "closed.test")).isEqualTo("302");
    assertThat(sentCertificate).isTrue();
  }

  @Test
  void acceptsOnlyClientCertificatesFromTheCa() throws Exception {
    serve(SHOP.pem() + INTERMEDIATE.pem(), SHOP.key());
    SSLContext valid = client(Identity.of("client", "secp256r1", ROOT));
    assertThat(request(valid, "closed.test", "closed.test")).isEqualTo("302");
    assertThat(request(valid, "closed.test", "closed.test"))
        .as("a resumed session")
        .isEqualTo("302");

    assertThat(request(client(null), "open.test", "closed.test")).isEqualTo("421");
    assertThat(request(client(null), "closed.test", "closed.test")).isEqualTo("refused");
    Identity sameName = Identity.of("root", "secp256r1", null);
    assertThat(
            request(
                client(Identity.of("client", "secp256r1", sameName)), "closed.test", "closed.test"))
        .isEqualTo("refused");
  }
}
