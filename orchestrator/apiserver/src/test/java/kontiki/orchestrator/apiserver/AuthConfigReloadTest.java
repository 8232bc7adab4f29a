package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.Callable;
import kontiki.orchestrator.apiserver.options.AuthenticationOptions;
import kontiki.orchestrator.apiserver.options.AuthorizationOptions;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests reloading {@code --authentication-config} and {@code --authorization-config} while the
 * server runs.
 */
class AuthConfigReloadTest {
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String NOBODY = "anonymous: {enabled: false}";
  private static final String ROLES = "{type: Node, name: node}, {type: RBAC, name: rbac}";

  @TempDir static Path directory;

  private static Path authentication;
  private static Path authorization;
  private static TestOidcIssuer issuer;
  private static TestApiServer server;
  private static TestClient admin;
  private static HttpsClient bearer;

  @BeforeAll
  static void start() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    issuer = new TestOidcIssuer(pki);
    authentication = directory.resolve("authentication.yaml");
    authorization = directory.resolve("authorization.yaml");
    authenticate(NOBODY);
    authorize(ROLES);
    AuthenticationOptions who = new AuthenticationOptions();
    new CommandLine(who).parseArgs("--authentication-config=" + authentication);
    AuthorizationOptions what = new AuthorizationOptions();
    new CommandLine(what).parseArgs("--authorization-config=" + authorization);
    AuthnAuditLimitSettings access = TestApiServer.access(600, who.settings(), null);
    server = TestApiServer.start(directory, pki, new MemoryStorage(), what.authorizers(), access);
    admin = new TestClient(server);
    bearer = HttpsClient.create(TlsIdentity.trusting(pki.caCertificate(CertificateSet.API_SERVER)));
  }

  @AfterAll
  static void stop() {
    bearer.close();
    admin.close();
    server.close();
    issuer.close();
  }

  /** Replaces the file atomically, as operators do. */
  private static void write(Path file, String kind, String content) throws IOException {
    String text = "apiVersion: apiserver.config.k8s.io/v1\nkind: " + kind + "\n" + content + "\n";
    Path next = Files.writeString(directory.resolve("next"), text);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void authenticate(String content) throws IOException {
    write(authentication, "AuthenticationConfiguration", content);
  }

  private static void authorize(String authorizers) throws IOException {
    write(authorization, "AuthorizationConfiguration", "authorizers: [" + authorizers + "]");
  }

  private static String trusting(String url) throws IOException {
    String authority = Files.readString(server.pki().caCertificate(CertificateSet.API_SERVER));
    return """
    jwt:
    - issuer:
        url: URL
        audiences: [kubernetes]
        certificateAuthority: |
          AUTHORITY
      claimMappings:
        username: {claim: sub, prefix: ""}
    """
        .replace("URL", url)
        .replace("AUTHORITY", authority.strip().replace("\n", "\n      "));
  }

  private static <T> void await(Callable<T> actual, T expected) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    T last = actual.call();
    while (!last.equals(expected) && System.nanoTime() < deadline) {
      last = actual.call();
    }
    assertThat(last).isEqualTo(expected);
  }

  /** Returns the number of reloads of a file with the given status. */
  private static int reloads(String what, String status) throws Exception {
    String name = "apiserver_" + what + "_config_controller_automatic_reloads_total";
    return admin
        .text("/metrics")
        .lines()
        .filter(line -> line.startsWith(name) && line.contains("status=\"" + status + "\""))
        .mapToInt(line -> Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Test
  void leaseListsAFileThatIsNotAppliedWithoutQuotingIt() throws Exception {
    String leases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    authorize("{type: hunter2, name: a}");
    await(() -> admin.text(leases).contains(authorization + " is not applied"), true);
    assertThat(admin.text(leases)).doesNotContain("hunter2");
    authorize(ROLES);
    await(() -> admin.text(leases).contains(authorization + " is not applied"), false);
  }

  @Test
  void reloadsAuthorizers() throws Exception {
    TestClient eve = admin.as("eve");
    eve.get(MAPS).rejected(403);
    authorize(ROLES + ", {type: AlwaysAllow, name: all}");
    await(() -> eve.get(MAPS).code(), 200);
    await(() -> reloads("authorization", "success"), 1);

    authorize("{type: Oracle, name: delphi}");
    await(() -> reloads("authorization", "failure"), 1);
    authorize("{type: AlwaysAllow, name: all}");
    await(() -> reloads("authorization", "failure"), 2);
    eve.get(MAPS).ok();

    authorize(ROLES);
    await(() -> eve.get(MAPS).code(), 403);
  }

  /** Returns the status code of a request with the token. */
  private static int statusFor(String token) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(server.url() + "/api"))
            .header("authorization", "Bearer " + token)
            .build();
    return bearer.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void reloadsOidcIssuers() throws Exception {
    String token = issuer.sign(issuer.claims().subject("ann").build());
    assertThat(statusFor(token)).isEqualTo(401);
    authenticate(NOBODY + "\n" + trusting(issuer.url()));
    await(() -> statusFor(token), 200);
    await(() -> reloads("authentication", "success"), 1);

    authenticate(NOBODY + "\n" + trusting("http://plain.example.com"));
    await(() -> reloads("authentication", "failure"), 1);
    authenticate("anonymous: {enabled: true}");
    await(() -> reloads("authentication", "failure"), 2);
    assertThat(statusFor(token)).isEqualTo(200);

    authenticate(NOBODY);
    await(() -> statusFor(token), 401);
  }
}
