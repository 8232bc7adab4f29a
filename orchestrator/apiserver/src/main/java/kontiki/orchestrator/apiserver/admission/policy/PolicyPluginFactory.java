package kontiki.orchestrator.apiserver.admission.policy;

import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.matching.AdmissionMatcher;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/** Creates the mutating and validating admission policy plugins. */
public final class PolicyPluginFactory {
  private final PolicyInvocationResolver resolver;

  /**
   * @param registry supplies the served resources; called for each write
   * @param authorizer backs the {@code authorizer} CEL variable
   */
  public PolicyPluginFactory(
      AdmissionObjectLookup namespaces,
      Supplier<ResourceRegistry> registry,
      Authorizer authorizer) {
    this.resolver =
        new PolicyInvocationResolver(
            new AdmissionMatcher(namespaces, () -> registry.get().catalog()),
            namespaces,
            new PolicyParamResolver(registry, namespaces.storage()),
            authorizer);
  }

  public MutatingPolicyAdmission mutating(WatchCache policies, WatchCache bindings) {
    return new MutatingPolicyAdmission(
        new PolicySource<>(policies, bindings, CompiledMutatingPolicy::of), resolver);
  }

  public ValidatingPolicyAdmission validating(WatchCache policies, WatchCache bindings) {
    return new ValidatingPolicyAdmission(
        new PolicySource<>(policies, bindings, CompiledValidatingPolicy::of), resolver);
  }
}
