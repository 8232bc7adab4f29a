package kontiki.orchestrator.apiserver.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.Level;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.Stage;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import org.junit.jupiter.api.Test;

class AuditPolicyTest {
  private static final ApiUserInfo ALICE =
      ApiUserInfo.of("alice", "dev", ApiUserInfo.AUTHENTICATED_GROUP);

  private static final AuditPolicy POLICY =
      parse(
          """
          apiVersion: audit.k8s.io/v1
          kind: Policy
          omitStages: [RequestReceived]
          omitManagedFields: true
          rules:
          - {level: None, users: ["system:kube-proxy"], verbs: [watch]}
          - {level: None, userGroups: ["system:nodes"]}
          - {level: None, nonResourceURLs: ["/healthz*", "/version"]}
          - level: Metadata
            resources: [{group: "", resources: [secrets, serviceaccounts/token, "*/log"]}]
          - level: RequestResponse
            namespaces: [shop]
            resources: [{group: apps, resources: ["deployments/*"], resourceNames: [web]}]
            omitManagedFields: false
            omitStages: [ResponseStarted]
          - {level: Request, resources: [{group: ""}]}
          - {level: Metadata, resources: [{group: apps}]}
          """);

  private static AuditPolicy parse(String text) {
    return AuditPolicy.parse(text.getBytes(StandardCharsets.UTF_8));
  }

  private static AuthorizationAttributes of(
      ApiUserInfo user, String verb, String group, String resource, String namespace) {
    String[] parts = resource.split("/");
    return new AuthorizationAttributes(
        user,
        verb,
        true,
        group,
        "v1",
        parts[0],
        parts.length > 1 ? parts[1] : "",
        namespace,
        "web",
        "");
  }

  private static Level level(AuthorizationAttributes request) {
    return POLICY.settings(request).level();
  }

  @Test
  void rejectsConditionThatWouldBeDropped() {
    String policy =
        "{apiVersion: audit.k8s.io/v1, kind: Policy, metadata: {name: a}, rules: [{level: None,"
            + " %s}]}";
    assertThatThrownBy(
            () -> AuditPolicy.parse(policy.formatted("user: [a]").getBytes(StandardCharsets.UTF_8)))
        .hasMessage("unknown fields; correct or remove them: user");
    assertThatThrownBy(
            () -> AuditPolicy.parse(policy.formatted("users: a").getBytes(StandardCharsets.UTF_8)))
        .hasMessage("users: must be a list of strings");
  }

  @Test
  void firstMatchingRuleWins() {
    assertThat(level(of(ApiUserInfo.of("system:kube-proxy"), "watch", "", "pods", "")))
        .isSameAs(Level.NONE);
    assertThat(level(of(ApiUserInfo.of("system:kube-proxy"), "list", "", "pods", "")))
        .isSameAs(Level.REQUEST);
    assertThat(level(of(ApiUserInfo.of("n", "system:nodes"), "get", "", "secrets", "a")))
        .isSameAs(Level.NONE);
    assertThat(level(of(ALICE, "get", "", "secrets", "a"))).isSameAs(Level.METADATA);
    assertThat(level(of(ALICE, "get", "", "pods/log", "a"))).isSameAs(Level.METADATA);
    assertThat(level(of(ALICE, "create", "", "serviceaccounts/token", "a")))
        .isSameAs(Level.METADATA);
    assertThat(level(of(ALICE, "create", "", "serviceaccounts", "a"))).isSameAs(Level.REQUEST);
    assertThat(level(of(ALICE, "update", "apps", "deployments/scale", "shop")))
        .isSameAs(Level.REQUEST_RESPONSE);
    assertThat(level(of(ALICE, "update", "apps", "deployments/scale", "a")))
        .isSameAs(Level.METADATA);
    assertThat(level(of(ALICE, "get", "batch", "jobs", "a"))).isSameAs(Level.NONE);
    assertThat(level(AuthorizationAttributes.ofPath(ALICE, "get", "/healthz/etcd")))
        .isSameAs(Level.NONE);
  }

  @Test
  void omitStagesAccumulateAndRuleOverridesOmitManagedFields() {
    var verdict = POLICY.settings(of(ALICE, "update", "apps", "deployments/scale", "shop"));
    assertThat(verdict.omitted())
        .containsExactlyInAnyOrder(Stage.REQUEST_RECEIVED, Stage.RESPONSE_STARTED);
    assertThat(verdict.omitManagedFields()).isFalse();
    assertThat(POLICY.settings(of(ALICE, "get", "", "pods", "a")).omitManagedFields()).isTrue();
  }

  @Test
  void reportsInvalidPolicy() {
    String head = "apiVersion: audit.k8s.io/v1\nkind: Policy\n";
    assertThatThrownBy(() -> parse("kind: Policy")).hasMessageContaining("audit.k8s.io/v1");
    assertThatThrownBy(() -> parse(head)).hasMessageContaining("rules");
    assertThatThrownBy(() -> parse(head + "rules: [{level: All}]"))
        .hasMessageContaining("rules[0].level: \"All\"");
    assertThatThrownBy(() -> parse(head + "rules: [{level: None, omitStages: [Done]}]"))
        .hasMessageContaining("\"Done\"");
    assertThatThrownBy(() -> parse(head + "rules: [{level: None"))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
