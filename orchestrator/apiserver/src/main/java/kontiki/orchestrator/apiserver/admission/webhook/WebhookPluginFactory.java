package kontiki.orchestrator.apiserver.admission.webhook;

import java.util.function.Supplier;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;

/** Creates the mutating and validating admission webhook plugins. */
public final class WebhookPluginFactory {
  private final WebhookMatcher webhookMatcher;
  private final WebhookClient client;

  /**
   * @param catalog supplies the served resources; called for each write
   * @param authorizer backs the {@code authorizer} variable in match conditions
   */
  public WebhookPluginFactory(
      AdmissionObjectLookup namespaces,
      Supplier<ResourceCatalog> catalog,
      Authorizer authorizer,
      WebhookClient client) {
    this.webhookMatcher =
        new WebhookMatcher(new AdmissionMatcher(namespaces, catalog), namespaces, authorizer);
    this.client = client;
  }

  /**
   * @param configurations MutatingWebhookConfigurations
   */
  public MutatingWebhookAdmission mutating(WatchCache configurations) {
    return MutatingWebhookAdmission.of(configurations, webhookMatcher, client);
  }

  /**
   * @param configurations ValidatingWebhookConfigurations
   */
  public ValidatingWebhookAdmission validating(WatchCache configurations) {
    return ValidatingWebhookAdmission.of(configurations, webhookMatcher, client);
  }
}
