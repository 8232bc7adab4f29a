package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import kontiki.orchestrator.apiserver.authentication.CertificateAuthenticator;
import kontiki.pki.ca.Pem;
import kontiki.pki.transport.GrpcPeer;
import org.junit.jupiter.api.Test;

/**
 * Tests that neither the API server nor the datastore derives a user from a trusted certificate
 * with two common names.
 */
class AmbiguousSubjectTest {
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

  private final List<X509Certificate> chain = Pem.certificates(TWO_COMMON_NAMES, "test");

  @Test
  void apiServerRejectsCertificate() {
    assertThatThrownBy(
            () -> new CertificateAuthenticator(() -> chain, List::of).authenticate(chain))
        .hasMessageContaining("several common names");
  }

  @Test
  void datastoreSeesNoUser() {
    assertThat(new GrpcPeer(new InetSocketAddress(0), chain).commonName()).isEmpty();
  }
}
