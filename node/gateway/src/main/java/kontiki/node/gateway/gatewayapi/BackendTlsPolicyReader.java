package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.CreationOrder;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.BackendTls.Trust;
import kontiki.orchestrator.client.Store;

/** Reads BackendTLSPolicies. A Service whose policy cannot be used gets no requests. */
final class BackendTlsPolicyReader {
  /** The result of reading a policy, with its target Services as {@code namespace/name}. */
  record Result(
      BackendTLSPolicy policy, List<String> services, List<GatewayApiCondition> findings) {}

  private final CaBundleResolver cas;
  private final Map<String, BackendTlsRules.Rule> rules = new HashMap<>();
  private final List<Result> results = new ArrayList<>();

  BackendTlsPolicyReader(List<BackendTLSPolicy> policies, CaBundleResolver cas) {
    this.cas = cas;
    policies.stream().sorted(CreationOrder.OLDEST_FIRST).forEach(this::add);
  }

  /** Returns the rules. Of two policies for the same Service port, the older one applies. */
  BackendTlsRules rules() {
    return new BackendTlsRules(rules);
  }

  List<Result> results() {
    return results;
  }

  private void add(BackendTLSPolicy policy) {
    String namespace = policy.getMetadata().getNamespace();
    List<GatewayApiCondition> findings = new ArrayList<>();
    List<String> services = new ArrayList<>();
    List<String> targets = new ArrayList<>();
    Optional<BackendTls> tls = Optional.empty();
    try {
      GatewayApiFieldReader spec = GatewayApiFieldReader.ofSpec(policy.getSpec());
      for (GatewayApiFieldReader target : spec.objects("targetRefs")) {
        GatewayApiObjectRef to = GatewayApiObjectRef.read(target, "", namespace);
        String port = target.text("sectionName", "");
        if (to.kind().equals("Service")) {
          services.add(Store.key(namespace, to.name()));
          targets.add(BackendTlsRules.target(namespace, to.name(), port));
        }
      }
      tls = read(policy, spec, findings);
    } catch (RuntimeException failure) {
      findings.add(GatewayApiCondition.invalid(GatewayApiCondition.describe(failure)));
    }
    if (targets.stream().anyMatch(rules::containsKey)) {
      findings.add(
          GatewayApiCondition.rejected(
              "Conflicted", "an older policy has the same target, and applies there"));
    }
    for (String target : targets) {
      rules.putIfAbsent(target, new BackendTlsRules.Rule(tls));
    }
    results.add(new Result(policy, services, findings));
  }

  private Optional<BackendTls> read(
      BackendTLSPolicy policy, GatewayApiFieldReader spec, List<GatewayApiCondition> findings) {
    GatewayApiFieldReader validation = spec.object("validation");
    String host = validation.requiredText("hostname");
    boolean usesSystem = validation.text("wellKnownCACertificates", "").equals("System");
    List<GatewayApiObjectRef> caRefs =
        validation.objects("caCertificateRefs").stream()
            .map(one -> GatewayApiObjectRef.read(one, "", policy.getMetadata().getNamespace()))
            .toList();
    Optional<String> unsupported = spec.findUnreadField();
    if (unsupported.isPresent()) {
      findings.add(GatewayApiCondition.invalid(unsupported.get()));
      return Optional.empty();
    }
    if (caRefs.isEmpty() && usesSystem) {
      return Optional.of(new BackendTls(host, new Trust.SystemCas()));
    }
    CaBundleResolver.Bundle bundle = cas.resolve(policy, caRefs, "InvalidKind");
    findings.addAll(bundle.findings());
    if (bundle.pem().isEmpty() || !bundle.findings().isEmpty()) {
      findings.add(
          GatewayApiCondition.rejected(
              "NoValidCACertificate",
              "the policy needs valid caCertificateRefs, or wellKnownCACertificates: System"));
      return Optional.empty();
    }
    return Optional.of(new BackendTls(host, new Trust.CustomCas(bundle.pem())));
  }
}
