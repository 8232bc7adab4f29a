package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.objects.Age;
import kontiki.node.gateway.objects.TlsRules;
import kontiki.node.gateway.route.PodTls;
import kontiki.node.gateway.route.PodTls.Trust;
import kontiki.orchestrator.client.Store;

/** Reads BackendTLSPolicies. A Service whose policy cannot be used gets no requests. */
final class TlsPolicies {
  /**
   * The result of reading a policy.
   *
   * @param services its targets, as {@code namespace/name}
   */
  record Result(BackendTLSPolicy policy, List<String> services, List<Finding> findings) {}

  private final CaBundles cas;
  private final Map<String, TlsRules.Rule> rules = new HashMap<>();
  private final List<Result> results = new ArrayList<>();

  TlsPolicies(List<BackendTLSPolicy> policies, CaBundles cas) {
    this.cas = cas;
    policies.stream().sorted(Age.OLDEST_FIRST).forEach(this::add);
  }

  /** Returns the rules. Of two policies for the same Service port, the older one applies. */
  TlsRules rules() {
    return new TlsRules(rules);
  }

  List<Result> results() {
    return results;
  }

  private void add(BackendTLSPolicy policy) {
    String namespace = policy.getMetadata().getNamespace();
    List<Finding> findings = new ArrayList<>();
    List<String> services = new ArrayList<>();
    List<String> targets = new ArrayList<>();
    Optional<PodTls> tls = Optional.empty();
    try {
      Fields spec = Fields.ofSpec(policy.getSpec());
      for (Fields target : spec.objects("targetRefs")) {
        Reference to = Reference.read(target, "", namespace);
        String port = target.text("sectionName", "");
        if (to.kind().equals("Service")) {
          services.add(Store.key(namespace, to.name()));
          targets.add(TlsRules.target(namespace, to.name(), port));
        }
      }
      tls = read(policy, spec, findings);
    } catch (RuntimeException failure) {
      findings.add(Finding.rejected("Invalid", Finding.describe(failure)));
    }
    if (targets.stream().anyMatch(rules::containsKey)) {
      findings.add(
          Finding.rejected("Conflicted", "an older policy has the same target, and applies there"));
    }
    for (String target : targets) {
      rules.putIfAbsent(target, new TlsRules.Rule(tls));
    }
    results.add(new Result(policy, services, findings));
  }

  private Optional<PodTls> read(BackendTLSPolicy policy, Fields spec, List<Finding> findings) {
    Fields validation = spec.object("validation");
    String host = validation.requiredText("hostname");
    boolean usesSystem = validation.text("wellKnownCACertificates", "").equals("System");
    List<Reference> wanted =
        validation.objects("caCertificateRefs").stream()
            .map(one -> Reference.read(one, "", policy.getMetadata().getNamespace()))
            .toList();
    Optional<String> unsupported = spec.unread();
    if (unsupported.isPresent()) {
      findings.add(Finding.rejected("Invalid", unsupported.get()));
      return Optional.empty();
    }
    if (wanted.isEmpty() && usesSystem) {
      return Optional.of(new PodTls(host, new Trust.Known()));
    }
    CaBundles.Bundle bundle = cas.resolve(policy, wanted, "InvalidKind");
    findings.addAll(bundle.findings());
    if (bundle.pem().isEmpty() || !bundle.findings().isEmpty()) {
      findings.add(
          Finding.rejected(
              "NoValidCACertificate",
              "the policy needs valid caCertificateRefs, or wellKnownCACertificates: System"));
      return Optional.empty();
    }
    return Optional.of(new PodTls(host, new Trust.Signed(bundle.pem())));
  }
}
