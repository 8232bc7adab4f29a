package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** The API warnings of Secrets and of the ServiceAccounts that refer to them. Stateless. */
final class SecretWarnings {
  private static final String MOUNTABLE_SECRETS_ANNOTATION =
      "kubernetes.io/enforce-mountable-secrets";
  private static final Pattern PEM_START = Pattern.compile("(?m)^-----BEGIN ([^-\\n]*+)-----");

  private SecretWarnings() {}

  /** Warns if a TLS Secret lacks a PEM certificate or key. Does not check that they match. */
  static void secret(ValidatedObjectView secret, List<String> found) {
    if (!secret.string("type").equals("kubernetes.io/tls")) {
      return;
    }
    List<String> certificates = pemTypes(secret, "tls.crt");
    List<String> keys = pemTypes(secret, "tls.key");
    if (certificates.isEmpty()) {
      found.add("tls: failed to find any PEM data in certificate input");
    } else if (!certificates.contains("CERTIFICATE")) {
      found.add(
          certificates.size() == 1 && certificates.getFirst().endsWith("PRIVATE KEY")
              ? "tls: failed to find certificate PEM data in certificate input, but did find a"
                  + " private key; PEM inputs may have been switched"
              : "tls: failed to find \"CERTIFICATE\" PEM block in certificate input after skipping"
                  + " PEM blocks of the following types: ["
                  + String.join(" ", certificates)
                  + "]");
    } else if (keys.isEmpty()) {
      found.add("tls: failed to find any PEM data in key input");
    } else if (keys.stream().noneMatch(type -> type.endsWith("PRIVATE KEY"))) {
      found.add(
          keys.equals(List.of("CERTIFICATE"))
              ? "tls: found a certificate rather than a key in the PEM for the private key"
              : "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input"
                  + " after skipping PEM blocks of the following types: ["
                  + String.join(" ", keys)
                  + "]");
    }
  }

  private static List<String> pemTypes(ValidatedObjectView secret, String key) {
    byte[] pem = Base64.getDecoder().decode(secret.child("data").string(key));
    return PEM_START
        .matcher(new String(pem, StandardCharsets.UTF_8))
        .results()
        .map(start -> start.group(1))
        .toList();
  }

  static void serviceAccount(ValidatedObjectView account, List<String> found) {
    if (account.child("metadata").child("annotations").has(MOUNTABLE_SECRETS_ANNOTATION)) {
      found.add(
          "metadata.annotations["
              + MOUNTABLE_SECRETS_ANNOTATION
              + "]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted"
              + " secrets");
    }
  }
}
