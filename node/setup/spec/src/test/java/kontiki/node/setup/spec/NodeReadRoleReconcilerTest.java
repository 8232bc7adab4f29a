package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleRef;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the roles which let nodes read an object keep an operator's edits. */
class NodeReadRoleReconcilerTest {
  private static final String NAME = "kontiki:settings";

  private final ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));
  private final Resource<Role> roles = api.resource(Role.class).inNamespace("kube-system");
  private final Resource<RoleBinding> bindings =
      api.resource(RoleBinding.class).inNamespace("kube-system");

  @BeforeEach
  void reconcile() {
    new NodeJoinResourceWriter(api).allowNodesToReadSecret("settings");
  }

  private void replaceRuleAndSubject(String autoupdate) {
    Map<String, ?> metadata =
        Map.of("annotations", Map.of("rbac.authorization.kubernetes.io/autoupdate", autoupdate));
    PolicyRule rule =
        new PolicyRuleBuilder().withApiGroups("").withResources("pods").withVerbs("get").build();
    roles.mergePatch(NAME, Map.of("metadata", metadata, "rules", List.of(rule)));
    bindings.mergePatch(
        NAME,
        Map.of("metadata", metadata, "subjects", List.of(Map.of("kind", "User", "name", "eve"))));
  }

  @Test
  void addsMissingRuleAndSubjectOnce() {
    replaceRuleAndSubject("true");
    reconcile();
    reconcile();
    assertThat(roles.get(NAME).getRules())
        .flatExtracting(PolicyRule::getResources)
        .containsExactly("pods", "secrets");
    assertThat(roles.get(NAME).getRules().getLast().getResourceNames()).containsExactly("settings");
    assertThat(bindings.get(NAME).getSubjects())
        .extracting(Subject::getName)
        .containsExactly("eve", "system:nodes");
  }

  @Test
  void changesNothingIfAutoupdateIsOff() {
    replaceRuleAndSubject("false");
    Role role = roles.get(NAME);
    RoleBinding binding = bindings.get(NAME);
    reconcile();
    assertThat(roles.get(NAME)).isEqualTo(role);
    assertThat(bindings.get(NAME)).isEqualTo(binding);
  }

  @Test
  void replacesBindingOfAnotherRole() {
    replaceRuleAndSubject("true");
    RoleRef other = new RoleRef("rbac.authorization.k8s.io", "ClusterRole", "admin");
    bindings.update(new RoleBindingBuilder(bindings.get(NAME)).withRoleRef(other).build());
    reconcile();
    assertThat(bindings.get(NAME).getRoleRef().getName()).isEqualTo(NAME);
    assertThat(bindings.get(NAME).getSubjects())
        .extracting(Subject::getName)
        .containsExactly("system:nodes");
  }
}
