package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import kontiki.node.gateway.route.ClientCertificates;

/**
 * Reads the TLS settings of one Gateway: its certificates and its client certificate validation.
 */
final class ListenerTls {
  private static final String REQUIRED = "AllowValidOnly";
  private static final String OPTIONAL = "AllowInsecureFallback";

  private record Validation(boolean isRequired, List<Reference> cas) {}

  private final Gateway gateway;
  private final References references;
  private final CaBundles cas;
  private final Function<String, SecretState> secrets;
  private final Map<Integer, Optional<Validation>> perPort = new HashMap<>();
  private Optional<Validation> fallback = Optional.empty();

  ListenerTls(
      Gateway gateway,
      References references,
      CaBundles cas,
      Function<String, SecretState> secrets) {
    this.gateway = gateway;
    this.references = references;
    this.cas = cas;
    this.secrets = secrets;
  }

  /** Reads {@code spec.tls.frontend}. Must be called before any listener is read. */
  void readFrontend(Fields frontend, List<Finding> findings) {
    fallback = validation(frontend.object("default"), findings);
    for (Fields one : frontend.objects("perPort")) {
      perPort.putIfAbsent(one.requiredNumber("port"), validation(one.object("tls"), findings));
    }
  }

  private Optional<Validation> validation(Fields tls, List<Finding> findings) {
    return tls.optionalObject("validation")
        .map(validation -> {
          String mode = validation.text("mode", REQUIRED);
          if (mode.equals(OPTIONAL)) {
            findings.add(
                new Finding(
                    "InsecureFrontendValidationMode",
                    true,
                    "ConfigurationChanged",
                    validation.path("mode") + " admits clients without a valid certificate"));
          } else if (!mode.equals(REQUIRED)) {
            findings.add(
                Finding.rejected("Invalid", Finding.describe(validation.unsupported("mode"))));
          }
          return new Validation(
              !mode.equals(OPTIONAL), references(validation, "caCertificateRefs", ""));
        });
  }

  private List<Reference> references(Fields owner, String name, String defaultKind) {
    return owner.objects(name).stream()
        .map(one -> Reference.read(one, defaultKind, gateway.getMetadata().getNamespace()))
        .toList();
  }

  /** Reads the {@code tls} of an HTTPS listener. */
  GatewayListener.Tls read(Fields tls, int port, List<Finding> findings) {
    if (!tls.text("mode", "Terminate").equals("Terminate")) {
      findings.add(
          Finding.rejected(Finding.UNSUPPORTED_VALUE, tls.path("mode") + " must be Terminate"));
    }
    if (!tls.textMap("options").isEmpty()) {
      findings.add(
          Finding.rejected(Finding.UNSUPPORTED_VALUE, tls.path("options") + " is not supported"));
    }
    String secret = certificate(references(tls, "certificateRefs", "Secret"), findings);
    Optional<Validation> validation = perPort.getOrDefault(port, fallback);
    if (validation.isEmpty()) {
      return new GatewayListener.Tls(secret, false, ClientCertificates.NONE);
    }
    CaBundles.Bundle bundle =
        cas.resolve(gateway, validation.get().cas, "InvalidCACertificateKind");
    findings.addAll(bundle.findings());
    if (bundle.pem().isEmpty()) {
      findings.add(
          Finding.rejected("NoValidCACertificate", "no CA for client certificates can be used"));
    }
    boolean isRequired = validation.get().isRequired;
    return new GatewayListener.Tls(
        secret,
        isRequired,
        isRequired ? new ClientCertificates(true, bundle.pem()) : ClientCertificates.OPTIONAL);
  }

  /** Returns the first usable Secret, or an empty string if there is none. */
  private String certificate(List<Reference> wanted, List<Finding> findings) {
    if (wanted.isEmpty()) {
      findings.add(invalid("HTTPS needs tls.certificateRefs"));
    }
    String chosen = "";
    for (Reference secret : wanted) {
      if (!chosen.isEmpty()) {
        findings.add(Finding.ignored(secret + " is not used: a listener has one certificate"));
      } else if (!secret.isCore("Secret")) {
        findings.add(invalid(secret + " cannot hold a certificate: use a Secret"));
      } else if (!references.allow(gateway, secret)) {
        findings.add(References.notPermitted(secret));
      } else {
        SecretState state = secrets.apply(secret.key());
        state.problem().ifPresent(problem -> findings.add(invalid(problem)));
        chosen = state.isUsable() ? secret.key() : "";
      }
    }
    if (chosen.isEmpty()) {
      findings.add(Finding.notProgrammed("Invalid", "the listener has no usable certificate"));
    }
    return chosen;
  }

  private static Finding invalid(String message) {
    return Finding.unresolved("InvalidCertificateRef", message);
  }
}
