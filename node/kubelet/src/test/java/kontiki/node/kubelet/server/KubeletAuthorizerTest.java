package kontiki.node.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests authorization through SubjectAccessReviews and the caching of their results. */
class KubeletAuthorizerTest {
  private static final String USER = "kube-apiserver-kubelet-client";

  /** Self-signed, for O=system:nodes, CN=kube-apiserver-kubelet-client, CN=system:node:kn1. */
  private static final String TWO_COMMON_NAMES =
      """
      -----BEGIN CERTIFICATE-----
      MIICCTCCAa+gAwIBAgIUcNZc8cTAtnfOX52nc1XnkTEHtREwCgYIKoZIzj0EAwIw
      WTEVMBMGA1UECgwMc3lzdGVtOm5vZGVzMSYwJAYDVQQDDB1rdWJlLWFwaXNlcnZl
      ci1rdWJlbGV0LWNsaWVudDEYMBYGA1UEAwwPc3lzdGVtOm5vZGU6a24xMCAXDTI2
      MTIyNjA3MDYyMFoYDzIxMjYxMjAyMDcwNjIwWjBZMRUwEwYDVQQKDAxzeXN0ZW06
      bm9kZXMxJjAkBgNVBAMMHWt1YmUtYXBpc2VydmVyLWt1YmVsZXQtY2xpZW50MRgw
      FgYDVQQDDA9zeXN0ZW06bm9kZTprbjEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNC
      AAQ+MOmt8nXhmv4/E5z+AlKpXWLztEuCLOiQqz6MMpnKNrShvk6HtK0BeC0ErxLC
      LXYcdAm7y5i4BpswqYA6l3lpo1MwUTAdBgNVHQ4EFgQU1hBpMiq7vB2ye52cX0km
      0GtOFNkwHwYDVR0jBBgwFoAU1hBpMiq7vB2ye52cX0km0GtOFNkwDwYDVR0TAQH/
      BAUwAwEB/zAKBggqhkjOPQQDAgNIADBFAiEAg5mc5Vqm2J+MHv4BBhS4aatMJKWp
      I/R4AQMJylOonWUCIC7H+1huctpdXi/AMpodVIVIJcAv5fpdGEZ6ka9tsU71
      -----END CERTIFICATE-----
      """;

  @TempDir Path directory;
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private KubeletAuthorizer access = authorizer(KubeletSettings.DEFAULT);
  private X509Certificate apiServer;

  @BeforeEach
  void createCertificate() throws Exception {
    PkiDirectory pki = KubeletUnderTest.certificates(directory, "127.0.0.1");
    Path file = pki.certificate(CertificateSet.API_SERVER_NODE, "apiserver");
    try (InputStream bytes = Files.newInputStream(file)) {
      apiServer =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes);
    }
  }

  private KubeletAuthorizer authorizer(KubeletSettings settings) {
    return new KubeletAuthorizer(
        new ApiClient(api), KubeletUnderTest.NODE, settings.server().reviewTtls(), clock);
  }

  @Test
  void appliesShorterCacheTtl() {
    JsonObject webhook = JsonObject.of("webhook", JsonObject.of("cacheAuthorizedTTL", "5s"));
    access = authorizer(KubeletSettings.of(JsonObject.of("authorization", webhook)));
    api.permit(USER);
    exec();
    api.permit();
    clock.advance(Duration.ofSeconds(5));
    assertThatThrownBy(this::exec).hasMessageStartingWith("Forbidden");
  }

  private void exec() {
    access.authorize(access.authenticate(List.of(apiServer), ""), "POST", "exec");
  }

  @Test
  void cachesAllowedDecisionForFiveMinutes() {
    api.permit(USER);
    exec();
    api.permit();
    clock.advance(Duration.ofMinutes(5).minusSeconds(1));
    assertThatCode(this::exec).doesNotThrowAnyException();
    clock.advance(Duration.ofSeconds(1));
    assertThatThrownBy(this::exec)
        .isInstanceOfSatisfying(
            KubeletHttpException.class, refusal -> assertThat(refusal.status()).isEqualTo(403))
        .hasMessage(
            "Forbidden (user=%s, verb=create, resource=nodes, subresource(s)=[proxy])", USER);
  }

  @Test
  void cachesDeniedDecisionForThirtySeconds() {
    assertThatThrownBy(this::exec).isInstanceOf(KubeletHttpException.class);
    api.permit(USER);
    clock.advance(Duration.ofSeconds(29));
    assertThatThrownBy(this::exec).isInstanceOf(KubeletHttpException.class);
    clock.advance(Duration.ofSeconds(1));
    assertThatCode(this::exec).doesNotThrowAnyException();
  }

  @Test
  void rejectsCertificateWithTwoCommonNames() {
    api.permit(USER, "system:node:kn1");
    assertThatThrownBy(() -> access.authenticate(Pem.certificates(TWO_COMMON_NAMES, "test"), ""))
        .isInstanceOfSatisfying(
            KubeletHttpException.class, refusal -> assertThat(refusal.status()).isEqualTo(401))
        .hasMessageContaining("several common names");
  }
}
