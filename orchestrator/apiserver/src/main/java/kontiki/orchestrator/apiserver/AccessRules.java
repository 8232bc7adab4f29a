package kontiki.orchestrator.apiserver;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationWebhook;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Decider;
import kontiki.orchestrator.apiserver.admission.Admission;
import kontiki.orchestrator.apiserver.admission.CertificateSigners;
import kontiki.orchestrator.apiserver.admission.ClaimResize;
import kontiki.orchestrator.apiserver.admission.CreationRights;
import kontiki.orchestrator.apiserver.admission.DefaultClass;
import kontiki.orchestrator.apiserver.admission.DefaultTolerationSeconds;
import kontiki.orchestrator.apiserver.admission.DriverTokens;
import kontiki.orchestrator.apiserver.admission.EscalationGuard;
import kontiki.orchestrator.apiserver.admission.LimitRanger;
import kontiki.orchestrator.apiserver.admission.Lookup;
import kontiki.orchestrator.apiserver.admission.NamespaceLifecycle;
import kontiki.orchestrator.apiserver.admission.NodeDeclaredFeatures;
import kontiki.orchestrator.apiserver.admission.NodeRestriction;
import kontiki.orchestrator.apiserver.admission.PodTopologyLabels;
import kontiki.orchestrator.apiserver.admission.PriorityAdmission;
import kontiki.orchestrator.apiserver.admission.RuntimeClassAdmission;
import kontiki.orchestrator.apiserver.admission.ServiceAccountAdmission;
import kontiki.orchestrator.apiserver.admission.StorageObjectInUseProtection;
import kontiki.orchestrator.apiserver.admission.TaintNodesByCondition;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurity;
import kontiki.orchestrator.apiserver.admission.policy.AdmissionPolicies;
import kontiki.orchestrator.apiserver.admission.quota.ResourceQuotaAdmission;
import kontiki.orchestrator.apiserver.admission.webhook.AdmissionWebhooks;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.CurrentAuthorizer.Deciders;
import kontiki.orchestrator.apiserver.authorization.NodeAuthorizer;
import kontiki.orchestrator.apiserver.authorization.NodeRelations;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.authorization.ReviewAuthorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.health.Version;
import kontiki.orchestrator.apiserver.outbound.Callouts;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.Storage;

/** Builds the authorizer chain and the admission chain, each in execution order. */
final class AccessRules {
  private final List<StoredResource> resources;
  private final Storage storage;

  AccessRules(List<StoredResource> resources, Storage storage) {
    this.resources = resources;
    this.storage = storage;
  }

  /**
   * Builds the admission chain in Kubernetes' order. ResourceQuota is last because it charges for
   * the final object.
   */
  Admission admission(
      Authorizer authorizer,
      RbacAuthorizer rbac,
      Supplier<ResourceRegistry> registry,
      Callouts callouts,
      InstantSource clock) {
    Lookup namespaces = lookup("namespaces");
    Lookup nodes = lookup("nodes");
    Lookup storageClasses = lookup("storageclasses.storage.k8s.io");
    AdmissionWebhooks webhooks =
        new AdmissionWebhooks(namespaces, () -> registry.get().catalog(), authorizer, callouts);
    AdmissionPolicies policies = new AdmissionPolicies(namespaces, registry, authorizer);
    return new Admission(
        List.of(
            new NamespaceLifecycle(namespaces),
            new LimitRanger(named("limitranges")),
            new ServiceAccountAdmission(lookup("serviceaccounts")),
            new NodeRestriction(
                nodes,
                lookup("pods"),
                new DriverTokens(
                    lookup("persistentvolumeclaims"),
                    lookup("persistentvolumes"),
                    lookup("csidrivers.storage.k8s.io")),
                authorizer),
            new CreationRights(authorizer),
            new EscalationGuard(
                authorizer,
                rbac,
                lookup("roles.rbac.authorization.k8s.io"),
                lookup("clusterroles.rbac.authorization.k8s.io")),
            new TaintNodesByCondition(),
            new PodSecurity(namespaces, named("pods"), Integer.parseInt(Version.MINOR)),
            new PriorityAdmission(named("priorityclasses.scheduling.k8s.io")),
            new DefaultTolerationSeconds(),
            DefaultClass.ofStorage(storageClasses.resource()),
            new StorageObjectInUseProtection(),
            new ClaimResize(storageClasses),
            new RuntimeClassAdmission(lookup("runtimeclasses.node.k8s.io")),
            new CertificateSigners(authorizer),
            DefaultClass.ofIngress(named("ingressclasses.networking.k8s.io")),
            new PodTopologyLabels(nodes),
            new NodeDeclaredFeatures(nodes),
            policies.mutating(
                cache("mutatingadmissionpolicies"), cache("mutatingadmissionpolicybindings")),
            webhooks.mutating(cache("mutatingwebhookconfigurations")),
            policies.validating(
                cache("validatingadmissionpolicies"), cache("validatingadmissionpolicybindings")),
            webhooks.validating(cache("validatingwebhookconfigurations")),
            new ResourceQuotaAdmission(named("resourcequotas"), storage, clock)));
  }

  /** Returns the cache of an admissionregistration.k8s.io resource. */
  private WatchCache cache(String plural) {
    return named(plural + ".admissionregistration.k8s.io").cache();
  }

  private Lookup lookup(String groupResource) {
    return new Lookup(named(groupResource), storage);
  }

  /** Returns a resource by its qualified name, such as {@code leases.coordination.k8s.io}. */
  StoredResource named(String groupResource) {
    return resources.stream()
        .filter(each -> each.type().groupResource().equals(groupResource))
        .findFirst()
        .orElseThrow();
  }

  RbacAuthorizer rbac() {
    String group = ".rbac.authorization.k8s.io";
    return new RbacAuthorizer(
        named("roles" + group).cache(),
        named("rolebindings" + group).cache(),
        named("clusterroles" + group).cache(),
        named("clusterrolebindings" + group).cache());
  }

  private NodeRelations relations() {
    return new NodeRelations(
        new NodeRelations.Caches(
            named("pods").cache(),
            named("persistentvolumeclaims").cache(),
            named("persistentvolumes").cache(),
            named("volumeattachments.storage.k8s.io").cache(),
            named("resourceslices.resource.k8s.io").cache()));
  }

  /**
   * @param deciders the authorizers, in evaluation order
   */
  Deciders deciders(List<Decider> deciders, BootstrapPolicy policy, RbacAuthorizer rbac) {
    List<Authorizer> all = new ArrayList<>();
    all.add(Authorizer.masters());
    for (Decider decider : deciders) {
      all.add(
          switch (decider) {
            case AuthorizationMode.NODE ->
                new NodeAuthorizer(relations(), policy.clusterRole("system:node"));
            case AuthorizationMode.RBAC -> rbac;
            case AuthorizationMode.ALWAYS_ALLOW -> Authorizer.alwaysAllow();
            case AuthorizationWebhook webhook -> new ReviewAuthorizer(webhook.settings());
          });
    }
    return Deciders.of(all);
  }
}
