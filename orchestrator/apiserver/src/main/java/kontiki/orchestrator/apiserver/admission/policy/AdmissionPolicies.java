package kontiki.orchestrator.apiserver.admission.policy;

import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.admission.Lookup;
import kontiki.orchestrator.apiserver.admission.matching.Matcher;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/** Creates the mutating and validating admission policy plugins. */
public final class AdmissionPolicies {
  private final Invocations invocations;

  /**
   * @param registry supplies the served resources; called for each write
   * @param authorizer backs the {@code authorizer} CEL variable
   */
  public AdmissionPolicies(
      Lookup namespaces, Supplier<ResourceRegistry> registry, Authorizer authorizer) {
    this.invocations =
        new Invocations(
            new Matcher(namespaces, () -> registry.get().catalog()),
            namespaces,
            new Parameters(registry, namespaces.storage()),
            authorizer);
  }

  public MutatingPolicies mutating(WatchCache policies, WatchCache bindings) {
    return new MutatingPolicies(
        new Policies<>(policies, bindings, MutatingPolicy::of), invocations);
  }

  public ValidatingPolicies validating(WatchCache policies, WatchCache bindings) {
    return new ValidatingPolicies(
        new Policies<>(policies, bindings, ValidatingPolicy::of), invocations);
  }
}
