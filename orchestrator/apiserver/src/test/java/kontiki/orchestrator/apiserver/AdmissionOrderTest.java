package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.admission.webhook.AdmissionWebhookMetrics;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import kontiki.orchestrator.apiserver.outbound.ServiceResolver;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.registry.BuiltinStrategies;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ResourceStrategy;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.Test;

class AdmissionOrderTest {
  /**
   * The check of restores, and checks that Kubernetes performs in the registry, after admission.
   */
  private static final List<String> KONTIKI_ONLY =
      List.of(
          "CreateOnUpdateAdmission",
          "RestoreAdmission",
          "RouteSecretAdmission",
          "UnreadableRuleAdmission",
          "DeviceAdminAccessAdmission",
          "ResourceClaimStatusAdmission",
          "RbacEscalationAdmission");

  /**
   * The default plugins of 1.37, plus NodeRestriction as in kubeadm. Omits PodGroupProtection,
   * whose kind is not served.
   */
  private static final List<String> EXPECTED =
      List.of(
          "NamespaceLifecycle",
          "LimitRanger",
          "ServiceAccountAdmission",
          "NodeRestriction",
          "TaintNodesByCondition",
          "PodSecurityAdmission",
          "PriorityAdmission",
          "DefaultTolerationSeconds",
          "DefaultClassAdmission", // DefaultStorageClass
          "StorageObjectInUseProtection",
          "PvcResizeAdmission",
          "RuntimeClassAdmission",
          "CertificateSigningAdmission",
          "DefaultClassAdmission", // DefaultIngressClass
          "PodTopologyLabels",
          "NodeDeclaredFeatureValidator",
          "PodResizeValidator",
          "MutatingPolicyAdmission",
          "MutatingWebhookAdmission",
          "ValidatingPolicyAdmission",
          "ValidatingWebhookAdmission",
          "ResourceQuotaAdmission");

  @Test
  void pluginsRunInKubernetesOrder() {
    AccessControlFactory rules =
        new AccessControlFactory(
            ResourceRegistry.stored(
                ResourceCatalog.builtin(),
                BuiltinStrategies.all(ResourceStrategy.DEFAULT, ResourceStrategy.DEFAULT)),
            new MemoryStorage(),
            () -> {
              throw new AssertionError("building the chain needs no registry");
            });
    try (WebhookClient callouts =
        new WebhookClient(
            new ServiceResolver(rules.resourceNamed("services")), EgressSelector.DIRECT)) {
      AdmissionChain admission =
          new AdmissionChainFactory(rules, AdmissionSettings.DEFAULT, new AdmissionWebhookMetrics())
              .create(
                  Authorizer.alwaysAllow(),
                  rules.rbac(),
                  () -> {
                    throw new IllegalStateException("this test does not run admission");
                  },
                  callouts,
                  InstantSource.system());
      assertThat(
              admission.plugins().stream()
                  .map(plugin -> plugin.getClass().getSimpleName())
                  .filter(name -> !KONTIKI_ONLY.contains(name))
                  .toList())
          .isEqualTo(EXPECTED);
    }
  }
}
