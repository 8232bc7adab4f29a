package kontiki.orchestrator.apiserver;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationWebhook;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizerConfig;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.NodeAuthorizer;
import kontiki.orchestrator.apiserver.authorization.NodeObjectGraph;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.authorization.ReloadableAuthorizer.Chain;
import kontiki.orchestrator.apiserver.authorization.RouteReferenceAuthorizer;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.transport.EgressRoute;

/** Builds the authorizer chain, in execution order. */
record AccessControlFactory(
    List<StoredResource> resources, Storage storage, Supplier<ResourceRegistry> registry) {

  /** Returns a resource by its qualified name, such as {@code leases.coordination.k8s.io}. */
  StoredResource resourceNamed(String groupResource) {
    return resources.stream()
        .filter(each -> each.type().groupResource().equals(groupResource))
        .findFirst()
        .orElseThrow();
  }

  RbacAuthorizer rbac() {
    String group = ".rbac.authorization.k8s.io";
    return new RbacAuthorizer(
        resourceNamed("roles" + group).cache(),
        resourceNamed("rolebindings" + group).cache(),
        resourceNamed("clusterroles" + group).cache(),
        resourceNamed("clusterrolebindings" + group).cache());
  }

  private NodeObjectGraph nodeGraph() {
    return new NodeObjectGraph(
        resourceNamed("pods").cache(),
        resourceNamed("persistentvolumeclaims").cache(),
        resourceNamed("persistentvolumes").cache(),
        resourceNamed("volumeattachments.storage.k8s.io").cache(),
        resourceNamed("resourceslices.resource.k8s.io").cache(),
        resourceNamed("podcertificaterequests.certificates.k8s.io").cache());
  }

  /**
   * @param configs the authorizers, in evaluation order
   */
  Chain authorizerChain(
      List<AuthorizerConfig> configs,
      BootstrapPolicy policy,
      RbacAuthorizer rbac,
      EgressRoute route) {
    List<Authorizer> all = new ArrayList<>();
    all.add(Authorizer.masters());
    for (AuthorizerConfig config : configs) {
      all.add(
          switch (config) {
            case AuthorizationMode.NODE ->
                new NodeAuthorizer(nodeGraph(), policy.clusterRole("system:node"));
            case AuthorizationMode.RBAC ->
                Authorizer.union(
                    List.of(
                        rbac,
                        new RouteReferenceAuthorizer(
                            rbac,
                            (resource, namespace) ->
                                registry.get().cachedObjects(resource, namespace))));
            case AuthorizationMode.ALWAYS_ALLOW -> Authorizer.alwaysAllow();
            case AuthorizationWebhook webhook -> new WebhookAuthorizer(webhook.settings(), route);
          });
    }
    return Chain.of(all);
  }
}
