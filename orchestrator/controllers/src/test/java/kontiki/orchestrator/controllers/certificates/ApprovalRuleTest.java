package kontiki.orchestrator.controllers.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.controllers.certificates.ApprovalRule.KnownNode;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.KeyRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which CSRs are eligible for auto-approval, by requester and content. */
class ApprovalRuleTest {
  private static final String NEWCOMER = "system:bootstrap:abcdef";
  private static final List<KnownNode> NODES =
      List.of(
          new KnownNode("system:node:lives", true, List.of("10.0.0.1")),
          new KnownNode("system:node:silent", false, List.of("10.0.0.2", "fd00::2")));

  private static Set<ApprovalRule> client(String asker, String wanted) {
    return ApprovalRule.of(Signer.KUBELET_CLIENT, request(wanted), asker, NODES);
  }

  private static CertificateRequest request(String user, String... hosts) {
    return CertificateRequest.parse(
        KeyRequest.of(user, "system:nodes", Arrays.asList(hosts)).pem());
  }

  @Test
  void aNewcomerMayBeWhoIsNotThere() {
    assertThat(client(NEWCOMER, "system:node:new")).containsExactly(ApprovalRule.NEW_NODE);
    assertThat(client(NEWCOMER, "system:node:silent")).containsExactly(ApprovalRule.NEW_NODE);
    assertThat(client(NEWCOMER, "system:node:lives")).isEmpty();
  }

  @Test
  void aNodeRenewsItsOwn() {
    assertThat(client("system:node:lives", "system:node:lives"))
        .containsExactly(ApprovalRule.RENEWAL);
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
  void aNodeServesUnderItsOwnNameAndAddress(
      String asker, String name, String address, boolean isApproved) {
    CertificateRequest request = request("system:node:lives", name, address);
    assertThat(ApprovalRule.of(Signer.KUBELET_SERVING, request, asker, NODES))
        .isEqualTo(isApproved ? Set.of(ApprovalRule.SERVING) : Set.of());
  }

  @ParameterizedTest
  @CsvSource({
    "system:node:lives, lives, 10.0.0.1, true",
    "system:node:lives, silent, 10.0.0.1, false",
    "system:node:lives, lives, 10.0.0.2, false",
    "system:bootstrap:abcdef, lives, 10.0.0.1, false",
  })
  void aNodeIsItselfTowardsOthers(String asker, String name, String address, boolean isApproved) {
    List<String> hosts = List.of(name, address);
    CertificateRequest request = CertificateRequest.parse(KeyRequest.of(name, "", hosts).pem());
    Set<String> usages = Set.of("digital signature", "server auth", "client auth");
    assertThat(Signer.NODE_TO_NODE.refusal(request, usages)).isEmpty();
    assertThat(Signer.NODE_TO_NODE.refusal(request, Set.of("digital signature", "client auth")))
        .isPresent();
    assertThat(Signer.NODE_TO_NODE.refusal(request("lives", "lives"), usages)).isPresent();
    assertThat(ApprovalRule.of(Signer.NODE_TO_NODE, request, asker, NODES))
        .isEqualTo(isApproved ? Set.of(ApprovalRule.BETWEEN_NODES) : Set.of());
  }

  @Test
  void peopleDecideAboutPeople() {
    CertificateRequest request = request("eve");
    assertThat(ApprovalRule.of(Signer.CLIENT, request, "eve", NODES)).isEmpty();
  }
}
