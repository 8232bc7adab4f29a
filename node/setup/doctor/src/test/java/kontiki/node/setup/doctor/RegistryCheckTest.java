package kontiki.node.setup.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import kontiki.node.setup.doctor.CheckResult.Status;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.SelfSignedCertificates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every request goes to a server that the test starts on loopback. */
class RegistryCheckTest {

  private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

  /** ann:secret. */
  private static final String LOGIN = "Basic YW5uOnNlY3JldA==";

  @TempDir Path hosts;
  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  /** Returns HOST:PORT. */
  private String serve(HttpServer server, ToIntFunction<HttpExchange> status) {
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status.applyAsInt(exchange), -1);
          exchange.close();
        });
    server.start();
    servers.add(server);
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private String serve(ToIntFunction<HttpExchange> status) throws IOException {
    return serve(HttpServer.create(ANY_PORT, 0), status);
  }

  private static RegistrySettings mirrors(String... urls) {
    return RegistrySettings.NONE.withMirrors(List.of(urls));
  }

  private CheckResult check(RegistrySettings settings) {
    return new RegistryCheck(settings, Map.of(), hosts, ClusterSlot.DEFAULT).run();
  }

  @Test
  void oneWorkingMirrorIsEnough() throws IOException {
    String good =
        "http://" + serve(ask -> ask.getRequestURI().getPath().equals("/v2/") ? 200 : 404);
    String bad = "http://" + serve(_ -> 503);
    assertThat(check(mirrors(good + "/v2/project")).status()).isEqualTo(Status.OK);
    assertThat(check(mirrors(bad, good)).status()).isEqualTo(Status.WARNING);
    assertThat(check(mirrors(bad)).text("")).startsWith("FAIL").contains("HTTP 503");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Basic realm=\"r\"", "Bearer realm=\"http://%s/token\",service=\"r\""})
  void credentialsAreTried(String challenge) throws IOException {
    String host =
        serve(ask -> {
          String own = ask.getRequestHeaders().getFirst("Host");
          ask.getResponseHeaders().add("WWW-Authenticate", challenge.formatted(own));
          boolean isTokens = challenge.startsWith("Bearer");
          return LOGIN.equals(ask.getRequestHeaders().getFirst("Authorization"))
                  && ask.getRequestURI().toString().equals(isTokens ? "/token?service=r" : "/v2/")
              ? 200
              : 401;
        });
    RegistrySettings settings = mirrors("http://" + host);
    assertThat(check(settings).status())
        .isEqualTo(challenge.startsWith("Bearer") ? Status.OK : Status.FAIL);
    assertThat(check(settings.with(Kind.CREDENTIALS, host, "ann:secret")).status())
        .isEqualTo(Status.OK);
    assertThat(check(settings.with(Kind.CREDENTIALS, host, "ann:wrong")).text(""))
        .contains("rejects the credentials", "--registry-credentials " + host)
        .doesNotContain("wrong");
  }

  @Test
  void privateCaMustBeTrustedUnlessInsecure() throws IOException, GeneralSecurityException {
    SelfSignedCertificates.Pair pair =
        SelfSignedCertificates.generate(CertificateSet.NODE, List.of("127.0.0.1"), Instant.now());
    List<X509Certificate> chain = Pem.certificates(pair.certificates(), "test");
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "server",
        Pem.privateKey(pair.key(), "test"),
        new char[0],
        chain.toArray(X509Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(ANY_PORT, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    String host = serve(server, _ -> 200);

    RegistrySettings settings = mirrors("https://" + host);
    assertThat(check(settings).text("")).startsWith("FAIL").contains("--registry-ca " + host);
    assertThat(check(settings.with(Kind.CA, host, Pem.encode(chain.getLast()))).status())
        .isEqualTo(Status.OK);
    assertThat(check(settings.with(Kind.INSECURE, host, "https")).status()).isEqualTo(Status.OK);
  }

  @Test
  void usesProxyWithCredentials() throws IOException {
    RegistrySettings settings = mirrors("http://" + serve(_ -> 503));
    String proxy =
        serve(ask ->
            LOGIN.equals(ask.getRequestHeaders().getFirst("Proxy-Authorization")) ? 200 : 407);
    RegistryCheck good =
        new RegistryCheck(
            settings,
            Map.of("HTTP_PROXY", "http://ann:secret@" + proxy),
            hosts,
            ClusterSlot.DEFAULT);
    assertThat(good.run().text("")).startsWith("ok").contains("proxy").doesNotContain("secret");
    assertThat(good.firstHop().getAuthority()).endsWith(proxy);
    assertThat(
            new RegistryCheck(
                    settings, Map.of("HTTP_PROXY", "http://" + proxy), hosts, ClusterSlot.DEFAULT)
                .run()
                .message())
        .contains("the proxy requires valid credentials");
  }

  @ParameterizedTest
  @CsvSource({
    "*, https://a.test, false",
    "a.test, https://a.test, false",
    "A.test, https://b.a.test:5000, false",
    "a.test, https://ba.test, true",
    ".a.test, https://a.test, true",
    "*.a.test, https://b.a.test, false",
    "a.test:443, https://a.test, false",
    "a.test:5000, https://a.test, true",
    "10.0.0.0/8, https://10.1.2.3, false",
    "10.0.0.0/8, https://a.test, true",
    "::1, https://[::1]:5000, false",
    "'', https://a.test, true"
  })
  void noProxyIsHonored(String noProxy, URI url, boolean isProxied) {
    ContainerdHttpProxySelector rules =
        new ContainerdHttpProxySelector(
            Map.of("HTTPS_PROXY", "http://p.test", "NO_PROXY", noProxy));
    assertThat(rules.proxyFor(url).isPresent()).isEqualTo(isProxied);
  }
}
