package kontiki.orchestrator.apiserver.admission.webhook;

import java.util.function.Supplier;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.admission.Lookup;
import kontiki.orchestrator.apiserver.admission.matching.Matcher;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.outbound.Callouts;

/** Creates the mutating and validating admission webhook plugins. */
public final class AdmissionWebhooks {
  private final Chooser chooser;
  private final Callouts callouts;

  /**
   * @param served supplies the served resources; called for each write
   * @param authorizer backs the {@code authorizer} variable in match conditions
   */
  public AdmissionWebhooks(
      Lookup namespaces,
      Supplier<ResourceCatalog> served,
      Authorizer authorizer,
      Callouts callouts) {
    this.chooser = new Chooser(new Matcher(namespaces, served), namespaces, authorizer);
    this.callouts = callouts;
  }

  /**
   * @param configurations MutatingWebhookConfigurations
   */
  public MutatingWebhooks mutating(WatchCache configurations) {
    return MutatingWebhooks.of(configurations, chooser, callouts);
  }

  /**
   * @param configurations ValidatingWebhookConfigurations
   */
  public ValidatingWebhooks validating(WatchCache configurations) {
    return ValidatingWebhooks.of(configurations, chooser, callouts);
  }
}
