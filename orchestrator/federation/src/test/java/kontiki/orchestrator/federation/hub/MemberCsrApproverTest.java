package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.ObjectFields.base64;
import static kontiki.orchestrator.federation.api.ObjectFields.putAnnotation;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.pki.ca.KeyRequest;
import org.junit.jupiter.api.Test;

class MemberCsrApproverTest {
  private static final String ACCOUNT = "system:serviceaccount:kontiki-member-east:join";
  private static final String USER = MemberRegistry.user("east", "uid-1");

  private final JsonObject profile = ApiKind.CLUSTER_PROFILE.newObject(NAMESPACE, "east");

  private static JsonObject csr(
      String requester, String commonName, String group, String... hosts) {
    JsonObject spec =
        JsonObject.of(
                "username", requester, "uid", "uid-1", "signerName", FederationNames.CLIENT_SIGNER)
            .put("request", base64(KeyRequest.of(commonName, group, List.of(hosts)).pem()));
    return JsonObject.of("metadata", JsonObject.of("uid", "csr-1"), "spec", spec);
  }

  private Optional<String> denial(JsonObject csr) {
    return MemberCsrApprover.denial(csr, profile, "uid-1");
  }

  @Test
  void tokenGetsOnlyItsOwnClientCertificate() {
    JsonObject valid = csr(ACCOUNT, USER, "");
    assertThat(denial(valid)).isEmpty();
    assertThat(MemberCsrApprover.denial(valid, profile, "newer-account")).isPresent();
    assertThat(denial(csr(ACCOUNT, "admin", ""))).isPresent();
    assertThat(denial(csr(ACCOUNT, USER, "system:masters"))).isPresent();
    assertThat(denial(csr(ACCOUNT, USER, "", "localhost"))).isPresent();
    assertThat(denial(csr(ACCOUNT.replace("east", "west"), USER, ""))).isPresent();
    valid.ensureObject("spec").put("signerName", "kontiki.io/node-to-node");
    assertThat(denial(valid)).isPresent();
  }

  @Test
  void afterJoiningOnlyTheCurrentUserCanRenew() {
    putAnnotation(profile, MemberRegistry.USER_ANNOTATION, USER);
    putAnnotation(profile, MemberRegistry.JOIN_CSR_ANNOTATION, "csr-0");
    assertThat(denial(csr(ACCOUNT, USER, ""))).contains("the join token was already used");
    assertThat(denial(csr(USER, USER, ""))).isEmpty();
    String earlier = MemberRegistry.user("east", "uid-0");
    assertThat(denial(csr(earlier, earlier, ""))).isPresent();
  }
}
