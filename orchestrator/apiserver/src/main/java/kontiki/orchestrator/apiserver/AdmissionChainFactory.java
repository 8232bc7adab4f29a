package kontiki.orchestrator.apiserver;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import kontiki.base.KubernetesVersion;
import kontiki.orchestrator.api.quota.QuotaUsage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.admission.AlwaysPullImages;
import kontiki.orchestrator.apiserver.admission.CertificateSigningAdmission;
import kontiki.orchestrator.apiserver.admission.CreateOnUpdateAdmission;
import kontiki.orchestrator.apiserver.admission.CsiTokenAudiences;
import kontiki.orchestrator.apiserver.admission.DefaultClassAdmission;
import kontiki.orchestrator.apiserver.admission.DefaultTolerationSeconds;
import kontiki.orchestrator.apiserver.admission.DenyServiceExternalIps;
import kontiki.orchestrator.apiserver.admission.DeviceAdminAccessAdmission;
import kontiki.orchestrator.apiserver.admission.LimitRanger;
import kontiki.orchestrator.apiserver.admission.NamespaceLifecycle;
import kontiki.orchestrator.apiserver.admission.NodeDeclaredFeatureValidator;
import kontiki.orchestrator.apiserver.admission.NodeRestriction;
import kontiki.orchestrator.apiserver.admission.OwnerReferencesPermissionEnforcement;
import kontiki.orchestrator.apiserver.admission.PodResizeValidator;
import kontiki.orchestrator.apiserver.admission.PodTopologyLabels;
import kontiki.orchestrator.apiserver.admission.PriorityAdmission;
import kontiki.orchestrator.apiserver.admission.PrivilegedContainerValidator;
import kontiki.orchestrator.apiserver.admission.PvcResizeAdmission;
import kontiki.orchestrator.apiserver.admission.RbacEscalationAdmission;
import kontiki.orchestrator.apiserver.admission.ResourceClaimStatusAdmission;
import kontiki.orchestrator.apiserver.admission.RestoreAdmission;
import kontiki.orchestrator.apiserver.admission.RouteSecretAdmission;
import kontiki.orchestrator.apiserver.admission.RuntimeClassAdmission;
import kontiki.orchestrator.apiserver.admission.ServiceAccountAdmission;
import kontiki.orchestrator.apiserver.admission.StorageObjectInUseProtection;
import kontiki.orchestrator.apiserver.admission.TaintNodesByCondition;
import kontiki.orchestrator.apiserver.admission.UnreadableRuleAdmission;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityAdmission;
import kontiki.orchestrator.apiserver.admission.policy.MutatingPolicyAdmission;
import kontiki.orchestrator.apiserver.admission.policy.PolicyParamResolver;
import kontiki.orchestrator.apiserver.admission.policy.ValidatingPolicyAdmission;
import kontiki.orchestrator.apiserver.admission.quota.ExtendedResourceUsage;
import kontiki.orchestrator.apiserver.admission.quota.ResourceQuotaAdmission;
import kontiki.orchestrator.apiserver.admission.webhook.AdmissionWebhookMetrics;
import kontiki.orchestrator.apiserver.admission.webhook.MutatingWebhookAdmission;
import kontiki.orchestrator.apiserver.admission.webhook.ValidatingWebhookAdmission;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/** Builds the admission chain from the enabled plugins, in Kubernetes' order. Single use. */
final class AdmissionChainFactory {
  private final AccessControlFactory resources;
  private final AdmissionSettings settings;
  private final AdmissionWebhookMetrics webhookMetrics;
  private final List<AdmissionPlugin> plugins = new ArrayList<>();
  private volatile Map<String, List<JsonObject>> manifests;

  AdmissionChainFactory(
      AccessControlFactory resources,
      AdmissionSettings settings,
      AdmissionWebhookMetrics webhookMetrics) {
    this.webhookMetrics = webhookMetrics;
    this.resources = resources;
    this.settings = settings;
    this.manifests = settings.configuration().manifests().initial();
  }

  /** Replaces the manifests of the chain's plugins. Any thread may call this. */
  void useManifests(Map<String, List<JsonObject>> byPlugin) {
    manifests = byPlugin;
  }

  private Supplier<List<JsonObject>> manifestsOf(String plugin) {
    return () -> manifests.getOrDefault(plugin, List.of());
  }

  /** Builds the chain, with ResourceQuota last to charge the final object. */
  AdmissionChain create(
      Authorizer authorizer,
      RbacAuthorizer rbac,
      Supplier<ResourceRegistry> registry,
      WebhookClient webhookClient,
      InstantSource clock) {
    if (!settings.allowPrivileged()) {
      plugins.add(new PrivilegedContainerValidator());
    }
    addUnreadableRuleChecks();
    add("NamespaceLifecycle", new NamespaceLifecycle(lookup("namespaces")));
    add("LimitRanger", new LimitRanger(resources.resourceNamed("limitranges")));
    add("ServiceAccount", new ServiceAccountAdmission(lookup("serviceaccounts")));
    addPermissionChecks(authorizer, rbac);
    addObjectPlugins(authorizer, registry);
    addPoliciesAndWebhooks(authorizer, registry, webhookClient);
    add(
        "ResourceQuota",
        new ResourceQuotaAdmission(
            resources.resourceNamed("resourcequotas"),
            resources.storage(),
            clock,
            new ExtendedResourceUsage(
                    resources.resourceNamed(QuotaUsage.DEVICE_CLAIMS),
                    lookup("pods"),
                    resources.resourceNamed("deviceclasses.resource.k8s.io"),
                    authorizer)
                ::of,
            settings.configuration().limitedResources()));
    return new AdmissionChain(plugins);
  }

  private void addUnreadableRuleChecks() {
    addRuleCheck("LimitRanger", "limitranges");
    addRuleCheck("ResourceQuota", "resourcequotas");
    for (String phase : List.of("Mutating", "Validating")) {
      String resource = phase.toLowerCase(Locale.ROOT) + "%s.admissionregistration.k8s.io";
      addRuleCheck(phase + "AdmissionWebhook", resource.formatted("webhookconfigurations"));
      addRuleCheck(phase + "AdmissionPolicy", resource.formatted("admissionpolicies"));
      addRuleCheck(phase + "AdmissionPolicy", resource.formatted("admissionpolicybindings"));
    }
  }

  private void addRuleCheck(String plugin, String groupResource) {
    add(plugin, new UnreadableRuleAdmission(resources.resourceNamed(groupResource)));
  }

  private void addPermissionChecks(Authorizer authorizer, RbacAuthorizer rbac) {
    CsiTokenAudiences audiences =
        new CsiTokenAudiences(
            lookup("persistentvolumeclaims"),
            lookup("persistentvolumes"),
            lookup("csidrivers.storage.k8s.io"));
    add(
        "NodeRestriction",
        new NodeRestriction(
            lookup("nodes"), lookup("pods"), lookup("serviceaccounts"), audiences, authorizer));
    // These are part of authorization, so no flag disables them.
    plugins.add(new CreateOnUpdateAdmission(authorizer));
    plugins.add(new RestoreAdmission(authorizer));
    plugins.add(new RouteSecretAdmission(authorizer));
    plugins.add(new DeviceAdminAccessAdmission(lookup("namespaces")));
    plugins.add(new ResourceClaimStatusAdmission(authorizer));
    plugins.add(
        new RbacEscalationAdmission(
            authorizer,
            rbac,
            lookup("roles.rbac.authorization.k8s.io"),
            lookup("clusterroles.rbac.authorization.k8s.io")));
  }

  private void addObjectPlugins(Authorizer authorizer, Supplier<ResourceRegistry> registry) {
    AdmissionObjectLookup storageClasses = lookup("storageclasses.storage.k8s.io");
    add("TaintNodesByCondition", new TaintNodesByCondition());
    add("AlwaysPullImages", new AlwaysPullImages());
    add(
        "PodSecurity",
        new PodSecurityAdmission(
            lookup("namespaces"),
            resources.resourceNamed("pods"),
            KubernetesVersion.MINOR,
            settings.configuration().podSecurity()));
    add(
        "Priority",
        new PriorityAdmission(resources.resourceNamed("priorityclasses.scheduling.k8s.io")));
    add("DefaultTolerationSeconds", new DefaultTolerationSeconds(settings));
    add("DefaultStorageClass", DefaultClassAdmission.ofStorage(storageClasses.resource()));
    add("StorageObjectInUseProtection", new StorageObjectInUseProtection());
    add(
        "OwnerReferencesPermissionEnforcement",
        new OwnerReferencesPermissionEnforcement(authorizer, () -> registry.get().catalog()));
    add("PersistentVolumeClaimResize", new PvcResizeAdmission(storageClasses));
    add("RuntimeClass", new RuntimeClassAdmission(lookup("runtimeclasses.node.k8s.io")));
    plugins.add(new CertificateSigningAdmission(authorizer, settings.plugins()));
    add(
        "DefaultIngressClass",
        DefaultClassAdmission.ofIngress(
            resources.resourceNamed("ingressclasses.networking.k8s.io")));
    add("DenyServiceExternalIPs", new DenyServiceExternalIps());
    add("PodTopologyLabels", new PodTopologyLabels(lookup("nodes")));
    add("NodeDeclaredFeatureValidator", new NodeDeclaredFeatureValidator(lookup("nodes")));
    add("PodResizeValidator", new PodResizeValidator(lookup("nodes")));
  }

  private void addPoliciesAndWebhooks(
      Authorizer authorizer, Supplier<ResourceRegistry> registry, WebhookClient webhookClient) {
    AdmissionMatcher matcher =
        new AdmissionMatcher(lookup("namespaces"), () -> registry.get().catalog(), authorizer);
    PolicyParamResolver params = new PolicyParamResolver(registry, resources.storage());
    add(
        "MutatingAdmissionPolicy",
        new MutatingPolicyAdmission(
            cache("mutatingadmissionpolicies"),
            cache("mutatingadmissionpolicybindings"),
            manifestsOf("MutatingAdmissionPolicy"),
            matcher,
            params));
    add(
        "MutatingAdmissionWebhook",
        new MutatingWebhookAdmission(
            cache("mutatingwebhookconfigurations"),
            manifestsOf("MutatingAdmissionWebhook"),
            matcher,
            webhookClient.with(settings.configuration().mutatingWebhooks()),
            webhookMetrics));
    add(
        "ValidatingAdmissionPolicy",
        new ValidatingPolicyAdmission(
            cache("validatingadmissionpolicies"),
            cache("validatingadmissionpolicybindings"),
            manifestsOf("ValidatingAdmissionPolicy"),
            matcher,
            params));
    add(
        "ValidatingAdmissionWebhook",
        new ValidatingWebhookAdmission(
            cache("validatingwebhookconfigurations"),
            manifestsOf("ValidatingAdmissionWebhook"),
            matcher,
            webhookClient.with(settings.configuration().validatingWebhooks()),
            webhookMetrics));
  }

  private void add(String name, AdmissionPlugin plugin) {
    if (settings.plugins().contains(name)) {
      plugins.add(plugin);
    }
  }

  /** Returns the cache of an admissionregistration.k8s.io resource. */
  private WatchCache cache(String plural) {
    return resources.resourceNamed(plural + ".admissionregistration.k8s.io").cache();
  }

  private AdmissionObjectLookup lookup(String groupResource) {
    return new AdmissionObjectLookup(resources.resourceNamed(groupResource), resources.storage());
  }
}
