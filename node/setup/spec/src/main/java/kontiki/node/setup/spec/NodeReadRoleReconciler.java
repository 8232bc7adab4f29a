package kontiki.node.setup.spec;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleRef;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import io.fabric8.kubernetes.api.model.rbac.SubjectBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;

/**
 * Maintains a Role and a RoleBinding that let all nodes read one object in kube-system. As with
 * Kubernetes' default roles, it only adds the missing rule and subject, and leaves an object alone
 * if its autoupdate annotation is {@code false}.
 */
final class NodeReadRoleReconciler {
  private static final String RBAC = "rbac.authorization.k8s.io";
  private static final String AUTOUPDATE = "rbac.authorization.kubernetes.io/autoupdate";

  private final Resource<Role> roles;
  private final Resource<RoleBinding> bindings;

  NodeReadRoleReconciler(ApiClient api) {
    this.roles = api.resource(Role.class).inNamespace(KubeadmConfigMap.NAMESPACE);
    this.bindings = api.resource(RoleBinding.class).inNamespace(KubeadmConfigMap.NAMESPACE);
  }

  /** Allows nodes to get the object of this resource and name. */
  void allow(String resource, String name) {
    allow(resource, name, List.of("get"));
  }

  void allow(String resource, String name, List<String> verbs) {
    String role = "kontiki:" + name;
    reconcileRole(
        role,
        new PolicyRuleBuilder()
            .withApiGroups("")
            .withResources(resource)
            .withResourceNames(name)
            .withVerbs(verbs)
            .build());
    reconcileBinding(role);
  }

  private void reconcileRole(String name, PolicyRule rule) {
    Role found = roles.find(name).orElse(null);
    if (found == null) {
      create(
          roles,
          new RoleBuilder().withNewMetadata().withName(name).endMetadata().withRules(rule).build());
    } else if (mayUpdate(found) && !found.getRules().contains(rule)) {
      roles.update(new RoleBuilder(found).addToRules(rule).build());
    }
  }

  private void reconcileBinding(String name) {
    RoleRef role = new RoleRef(RBAC, "Role", name);
    Subject nodes =
        new SubjectBuilder().withApiGroup(RBAC).withKind("Group").withName("system:nodes").build();
    Optional<RoleBinding> found = bindings.find(name);
    if (found.isPresent() && !mayUpdate(found.get())) {
      return;
    }
    if (found.isEmpty() || !role.equals(found.get().getRoleRef())) {
      // The role of a binding is immutable.
      found.ifPresent(
          old -> bindings.deleteIfPresent(name, DeleteOptions.ofUid(old.getMetadata().getUid())));
      create(
          bindings,
          new RoleBindingBuilder()
              .withNewMetadata()
              .withName(name)
              .endMetadata()
              .withRoleRef(role)
              .withSubjects(nodes)
              .build());
    } else if (!found.get().getSubjects().contains(nodes)) {
      bindings.update(new RoleBindingBuilder(found.get()).addToSubjects(nodes).build());
    }
  }

  private static boolean mayUpdate(HasMetadata object) {
    Map<String, String> annotations = object.getMetadata().getAnnotations();
    return annotations == null || !"false".equals(annotations.get(AUTOUPDATE));
  }

  private static <T extends HasMetadata> void create(Resource<T> resource, T object) {
    try {
      resource.create(object);
    } catch (ApiException e) {
      // Another control plane may have created it first.
      if (!e.isAlreadyExists()) {
        throw e;
      }
    }
  }
}
