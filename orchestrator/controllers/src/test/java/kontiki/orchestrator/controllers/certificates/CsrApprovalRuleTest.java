package kontiki.orchestrator.controllers.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.controllers.certificates.CsrApprovalRule.KnownNode;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.KeyRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which CSRs are eligible for auto-approval, by requester and content. */
class CsrApprovalRuleTest {
  private static final String BOOTSTRAP_USER = "system:bootstrap:abcdef";
  private static final List<KnownNode> NODES =
      List.of(
          new KnownNode("system:node:lives", true, List.of("10.0.0.1")),
          new KnownNode("system:node:silent", false, List.of("10.0.0.2", "fd00::2")));

  private static Set<CsrApprovalRule> client(String asker, String wanted) {
    return CsrApprovalRule.of(CsrSigner.KUBELET_CLIENT, request(wanted), asker, NODES);
  }

  private static CertificateRequest request(String user, String... hosts) {
    return CertificateRequest.parse(
        KeyRequest.of(user, "system:nodes", Arrays.asList(hosts)).pem());
  }

  @Test
  void bootstrapUserMayRequestOnlyAbsentNode() {
    assertThat(client(BOOTSTRAP_USER, "system:node:new")).containsExactly(CsrApprovalRule.NEW_NODE);
    assertThat(client(BOOTSTRAP_USER, "system:node:silent"))
        .containsExactly(CsrApprovalRule.NEW_NODE);
    assertThat(client(BOOTSTRAP_USER, "system:node:lives")).isEmpty();
  }

  @Test
  void nodeMayRenewOwnCertificate() {
    assertThat(client("system:node:lives", "system:node:lives"))
        .containsExactly(CsrApprovalRule.RENEWAL);
    assertThat(client("system:node:silent", "system:node:lives")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "system:node:lives, lives, 10.0.0.1, true",
    "system:node:lives, localhost, 127.0.0.1, true",
    "system:node:lives, lives, 10.0.0.9, true",
    "system:node:lives, lives, 10.0.0.2, false",
    "system:node:lives, lives, fd00::9, true",
    "system:node:lives, lives, fd00::2, false",
    "system:node:lives, silent, 10.0.0.1, false",
    "system:node:silent, lives, 10.0.0.1, false",
    "system:bootstrap:abcdef, lives, 10.0.0.1, false",
  })
  void servingCertificateRequiresOwnNameAndAddress(
      String asker, String name, String address, boolean isApproved) {
    CertificateRequest request = request("system:node:lives", name, address);
    assertThat(CsrApprovalRule.of(CsrSigner.KUBELET_SERVING, request, asker, NODES))
        .isEqualTo(isApproved ? Set.of(CsrApprovalRule.SERVING) : Set.of());
  }

  @ParameterizedTest
  @CsvSource({
    "system:node:lives, lives, 10.0.0.1, true",
    "system:node:lives, silent, 10.0.0.1, false",
    "system:node:lives, lives, 10.0.0.2, false",
    "system:bootstrap:abcdef, lives, 10.0.0.1, false",
  })
  void nodeToNodeCertificateRequiresOwnIdentity(
      String asker, String name, String address, boolean isApproved) {
    List<String> hosts = List.of(name, address);
    CertificateRequest request = CertificateRequest.parse(KeyRequest.of(name, "", hosts).pem());
    Set<String> usages = Set.of("digital signature", "server auth", "client auth");
    assertThat(CsrSigner.NODE_TO_NODE.validate(request, usages)).isEmpty();
    assertThat(CsrSigner.NODE_TO_NODE.validate(request, Set.of("digital signature", "client auth")))
        .isPresent();
    assertThat(CsrSigner.NODE_TO_NODE.validate(request("lives", "lives"), usages)).isPresent();
    assertThat(CsrApprovalRule.of(CsrSigner.NODE_TO_NODE, request, asker, NODES))
        .isEqualTo(isApproved ? Set.of(CsrApprovalRule.BETWEEN_NODES) : Set.of());
  }

  @Test
  void userCertificatesAreNeverAutoApproved() {
    CertificateRequest request = request("eve");
    assertThat(CsrApprovalRule.of(CsrSigner.CLIENT, request, "eve", NODES)).isEmpty();
  }
}
