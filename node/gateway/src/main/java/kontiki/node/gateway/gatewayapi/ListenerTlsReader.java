package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import kontiki.node.gateway.route.GatewayClientCertPolicy;

/** Reads one Gateway's TLS settings: its certificates and its client certificate validation. */
final class ListenerTlsReader {
  private static final String REQUIRED = "AllowValidOnly";
  private static final String OPTIONAL = "AllowInsecureFallback";

  private record Validation(boolean isRequired, List<GatewayApiObjectRef> cas) {}

  private final Gateway gateway;
  private final ReferenceGrantChecker references;
  private final CaBundleResolver cas;
  private final Function<String, TlsSecretState> secrets;
  private final Map<Integer, Optional<Validation>> perPort = new HashMap<>();
  private Optional<Validation> fallback = Optional.empty();

  ListenerTlsReader(
      Gateway gateway,
      ReferenceGrantChecker references,
      CaBundleResolver cas,
      Function<String, TlsSecretState> secrets) {
    this.gateway = gateway;
    this.references = references;
    this.cas = cas;
    this.secrets = secrets;
  }

  /** Reads {@code spec.tls.frontend}. Must be called before any listener is read. */
  void readFrontend(GatewayApiFieldReader frontend, List<GatewayApiCondition> findings) {
    fallback = validation(frontend.object("default"), findings);
    for (GatewayApiFieldReader one : frontend.objects("perPort")) {
      perPort.putIfAbsent(one.requiredNumber("port"), validation(one.object("tls"), findings));
    }
  }

  private Optional<Validation> validation(
      GatewayApiFieldReader tls, List<GatewayApiCondition> findings) {
    return tls.optionalObject("validation")
        .map(validation -> {
          String mode = validation.text("mode", REQUIRED);
          if (mode.equals(OPTIONAL)) {
            findings.add(
                new GatewayApiCondition(
                    "InsecureFrontendValidationMode",
                    true,
                    "ConfigurationChanged",
                    validation.path("mode") + " admits clients without a valid certificate"));
          } else if (!mode.equals(REQUIRED)) {
            findings.add(GatewayApiCondition.invalid(validation.unsupportedMessage("mode")));
          }
          return new Validation(
              !mode.equals(OPTIONAL), references(validation, "caCertificateRefs", ""));
        });
  }

  private List<GatewayApiObjectRef> references(
      GatewayApiFieldReader owner, String name, String defaultKind) {
    return owner.objects(name).stream()
        .map(
            one -> GatewayApiObjectRef.read(one, defaultKind, gateway.getMetadata().getNamespace()))
        .toList();
  }

  /** Reads the {@code tls} of an HTTPS listener. */
  GatewayListener.Tls read(
      GatewayApiFieldReader tls, int port, List<GatewayApiCondition> findings) {
    if (!tls.text("mode", "Terminate").equals("Terminate")) {
      findings.add(GatewayApiCondition.unsupported(tls.path("mode") + " must be Terminate"));
    }
    if (!tls.textMap("options").isEmpty()) {
      findings.add(GatewayApiCondition.unsupported(tls.path("options") + " is not supported"));
    }
    String secret = certificate(references(tls, "certificateRefs", "Secret"), findings);
    Optional<Validation> validation = perPort.getOrDefault(port, fallback);
    if (validation.isEmpty()) {
      return new GatewayListener.Tls(secret, false, GatewayClientCertPolicy.NONE);
    }
    CaBundleResolver.Bundle bundle =
        cas.resolve(gateway, validation.get().cas, "InvalidCACertificateKind");
    findings.addAll(bundle.findings());
    if (bundle.pem().isEmpty()) {
      findings.add(
          GatewayApiCondition.rejected(
              "NoValidCACertificate", "no CA for client certificates can be used"));
    }
    boolean isRequired = validation.get().isRequired;
    return new GatewayListener.Tls(
        secret,
        isRequired,
        isRequired
            ? new GatewayClientCertPolicy(true, bundle.pem())
            : GatewayClientCertPolicy.OPTIONAL);
  }

  /** Returns the first usable Secret, or an empty string if there is none. */
  private String certificate(List<GatewayApiObjectRef> refs, List<GatewayApiCondition> findings) {
    if (refs.isEmpty()) {
      findings.add(invalid("HTTPS needs tls.certificateRefs"));
    }
    String chosen = "";
    for (GatewayApiObjectRef secret : refs) {
      if (!chosen.isEmpty()) {
        findings.add(
            GatewayApiCondition.ignored(secret + " is not used: a listener has one certificate"));
      } else if (!secret.isCore("Secret")) {
        findings.add(invalid(secret + " cannot hold a certificate: use a Secret"));
      } else if (!references.allows(gateway, secret)) {
        findings.add(ReferenceGrantChecker.notPermitted(secret));
      } else {
        TlsSecretState state = secrets.apply(secret.key());
        state.problem().ifPresent(problem -> findings.add(invalid(problem)));
        chosen = state.isUsable() ? secret.key() : "";
      }
    }
    if (chosen.isEmpty()) {
      findings.add(
          GatewayApiCondition.notProgrammed("Invalid", "the listener has no usable certificate"));
    }
    return chosen;
  }

  private static GatewayApiCondition invalid(String message) {
    return GatewayApiCondition.unresolved("InvalidCertificateRef", message);
  }
}
