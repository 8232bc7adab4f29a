package kontiki.orchestrator.apiserver;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationWebhook;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizerConfig;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.CertificateSigningAdmission;
import kontiki.orchestrator.apiserver.admission.CreateOnUpdateAdmission;
import kontiki.orchestrator.apiserver.admission.CsiTokenAudiences;
import kontiki.orchestrator.apiserver.admission.DefaultClassAdmission;
import kontiki.orchestrator.apiserver.admission.DefaultTolerationSeconds;
import kontiki.orchestrator.apiserver.admission.LimitRanger;
import kontiki.orchestrator.apiserver.admission.NamespaceLifecycle;
import kontiki.orchestrator.apiserver.admission.NodeDeclaredFeatureValidator;
import kontiki.orchestrator.apiserver.admission.NodeRestriction;
import kontiki.orchestrator.apiserver.admission.PodTopologyLabels;
import kontiki.orchestrator.apiserver.admission.PriorityAdmission;
import kontiki.orchestrator.apiserver.admission.PvcResizeAdmission;
import kontiki.orchestrator.apiserver.admission.RbacEscalationAdmission;
import kontiki.orchestrator.apiserver.admission.RuntimeClassAdmission;
import kontiki.orchestrator.apiserver.admission.ServiceAccountAdmission;
import kontiki.orchestrator.apiserver.admission.StorageObjectInUseProtection;
import kontiki.orchestrator.apiserver.admission.TaintNodesByCondition;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityAdmission;
import kontiki.orchestrator.apiserver.admission.policy.MutatingPolicyAdmission;
import kontiki.orchestrator.apiserver.admission.policy.PolicyParamResolver;
import kontiki.orchestrator.apiserver.admission.policy.ValidatingPolicyAdmission;
import kontiki.orchestrator.apiserver.admission.quota.ResourceQuotaAdmission;
import kontiki.orchestrator.apiserver.admission.webhook.MutatingWebhookAdmission;
import kontiki.orchestrator.apiserver.admission.webhook.ValidatingWebhookAdmission;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.NodeAuthorizer;
import kontiki.orchestrator.apiserver.authorization.NodeObjectGraph;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.authorization.ReloadableAuthorizer.Chain;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.health.ServerVersion;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.Storage;

/** Builds the authorizer chain and the admission chain, each in execution order. */
record AccessControlFactory(List<StoredResource> resources, Storage storage) {

  /** Builds the chain in Kubernetes' order, with ResourceQuota last to charge the final object. */
  AdmissionChain admission(
      Authorizer authorizer,
      RbacAuthorizer rbac,
      Supplier<ResourceRegistry> registry,
      WebhookClient webhookClient,
      InstantSource clock) {
    AdmissionObjectLookup namespaces = lookup("namespaces");
    AdmissionObjectLookup nodes = lookup("nodes");
    AdmissionObjectLookup storageClasses = lookup("storageclasses.storage.k8s.io");
    AdmissionMatcher matcher =
        new AdmissionMatcher(namespaces, () -> registry.get().catalog(), authorizer);
    PolicyParamResolver params = new PolicyParamResolver(registry, storage);
    return new AdmissionChain(
        List.of(
            new NamespaceLifecycle(namespaces),
            new LimitRanger(resourceNamed("limitranges")),
            new ServiceAccountAdmission(lookup("serviceaccounts")),
            new NodeRestriction(
                nodes,
                lookup("pods"),
                new CsiTokenAudiences(
                    lookup("persistentvolumeclaims"),
                    lookup("persistentvolumes"),
                    lookup("csidrivers.storage.k8s.io")),
                authorizer),
            new CreateOnUpdateAdmission(authorizer),
            new RbacEscalationAdmission(
                authorizer,
                rbac,
                lookup("roles.rbac.authorization.k8s.io"),
                lookup("clusterroles.rbac.authorization.k8s.io")),
            new TaintNodesByCondition(),
            new PodSecurityAdmission(
                namespaces, resourceNamed("pods"), Integer.parseInt(ServerVersion.MINOR)),
            new PriorityAdmission(resourceNamed("priorityclasses.scheduling.k8s.io")),
            new DefaultTolerationSeconds(),
            DefaultClassAdmission.ofStorage(storageClasses.resource()),
            new StorageObjectInUseProtection(),
            new PvcResizeAdmission(storageClasses),
            new RuntimeClassAdmission(lookup("runtimeclasses.node.k8s.io")),
            new CertificateSigningAdmission(authorizer),
            DefaultClassAdmission.ofIngress(resourceNamed("ingressclasses.networking.k8s.io")),
            new PodTopologyLabels(nodes),
            new NodeDeclaredFeatureValidator(nodes),
            new MutatingPolicyAdmission(
                cache("mutatingadmissionpolicies"),
                cache("mutatingadmissionpolicybindings"),
                matcher,
                params),
            new MutatingWebhookAdmission(
                cache("mutatingwebhookconfigurations"), matcher, webhookClient),
            new ValidatingPolicyAdmission(
                cache("validatingadmissionpolicies"),
                cache("validatingadmissionpolicybindings"),
                matcher,
                params),
            new ValidatingWebhookAdmission(
                cache("validatingwebhookconfigurations"), matcher, webhookClient),
            new ResourceQuotaAdmission(resourceNamed("resourcequotas"), storage, clock)));
  }

  /** Returns the cache of an admissionregistration.k8s.io resource. */
  private WatchCache cache(String plural) {
    return resourceNamed(plural + ".admissionregistration.k8s.io").cache();
  }

  private AdmissionObjectLookup lookup(String groupResource) {
    return new AdmissionObjectLookup(resourceNamed(groupResource), storage);
  }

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
        resourceNamed("resourceslices.resource.k8s.io").cache());
  }

  /**
   * @param configs the authorizers, in evaluation order
   */
  Chain authorizerChain(
      List<AuthorizerConfig> configs, BootstrapPolicy policy, RbacAuthorizer rbac) {
    List<Authorizer> all = new ArrayList<>();
    all.add(Authorizer.masters());
    for (AuthorizerConfig config : configs) {
      all.add(
          switch (config) {
            case AuthorizationMode.NODE ->
                new NodeAuthorizer(nodeGraph(), policy.clusterRole("system:node"));
            case AuthorizationMode.RBAC -> rbac;
            case AuthorizationMode.ALWAYS_ALLOW -> Authorizer.alwaysAllow();
            case AuthorizationWebhook webhook -> new WebhookAuthorizer(webhook.settings());
          });
    }
    return Chain.of(all);
  }
}
