package kontiki.pki.ca;

import java.security.Key;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Describes a certificate and its problems for display. Immutable. */
final class CertificateWords {
  private static final Duration SOON = Duration.ofDays(30);
  private static final int LEAST_RSA_BITS = 2048;

  private final KnownSets sets;
  private final Instant now;

  CertificateWords(KnownSets sets, Instant now) {
    this.sets = sets;
    this.now = now;
  }

  /** Returns one labeled line per field. */
  List<String> facts(X509Certificate certificate) {
    List<String> lines = new ArrayList<>();
    lines.add(fact("subject", Holder.of(certificate).toString()));
    lines.add(
        fact(
            "issuer",
            isSelfSigned(certificate)
                ? "self-signed"
                : certificate.getIssuerX500Principal().getName()));
    Instant until = certificate.getNotAfter().toInstant();
    lines.add(
        fact(
            "valid",
            "%s to %s (%s)"
                .formatted(
                    Options.time(certificate.getNotBefore().toInstant()),
                    Options.time(until),
                    PkiTable.residual(Duration.between(now, until)))));
    lines.add(fact("usage", uses(certificate)));
    List<String> names = Chains.sans(certificate);
    if (!names.isEmpty()) {
      lines.add(fact("SANs", String.join(", ", names)));
    }
    lines.add(fact("key", key(certificate.getPublicKey()) + ", " + KeyPin.of(certificate)));
    lines.add(fact("serial", certificate.getSerialNumber().toString(16)));
    sets.signerOf(certificate)
        .ifPresent(set ->
            lines.add(
                fact(
                    "set",
                    set.directory()
                        + (Chains.isAuthority(certificate) ? " (this is its CA)" : ""))));
    if (sets.signerOf(certificate).isEmpty() && !sets.sets().isEmpty()) {
      lines.add(fact("set", "none: not signed by a CA of this cluster"));
    }
    return lines;
  }

  static String fact(String name, String value) {
    return "  %-10s %s".formatted(name, value);
  }

  /** Returns warnings for the operator, one sentence each; empty if there are none. */
  List<String> warnings(X509Certificate certificate) {
    List<String> warnings = new ArrayList<>();
    Instant until = certificate.getNotAfter().toInstant();
    Chains.untimely(certificate, now).ifPresent(why -> warnings.add("it " + why));
    // Do not warn about a short-lived certificate until it is due for renewal.
    boolean isDue = !now.isBefore(Renewal.due(certificate));
    if (isDue && until.isAfter(now) && until.isBefore(now.plus(SOON))) {
      warnings.add("it expires soon: in " + PkiTable.residual(Duration.between(now, until)));
    }
    sets.revoked(certificate).ifPresent(when -> warnings.add("it was revoked on " + when));
    String algorithm = certificate.getSigAlgName();
    if (algorithm.startsWith("SHA1") || algorithm.startsWith("MD")) {
      warnings.add("it is signed with " + algorithm + ", which is insecure and is rejected");
    }
    if (certificate.getPublicKey() instanceof RSAKey rsa
        && rsa.getModulus().bitLength() < LEAST_RSA_BITS) {
      warnings.add("its key is too short: " + rsa.getModulus().bitLength() + " bits");
    }
    if (!Chains.isAuthority(certificate)) {
      addLeafWarnings(certificate, warnings);
    }
    return warnings;
  }

  private static void addLeafWarnings(X509Certificate certificate, List<String> warnings) {
    Set<String> purposes = Chains.purposes(certificate);
    if (isSelfSigned(certificate)) {
      warnings.add("it is self-signed: only peers that have this exact certificate can trust it");
    }
    if (purposes.contains(Chains.SERVER_AUTH) && Chains.sans(certificate).isEmpty()) {
      warnings.add("it is a server certificate without SANs: clients will reject it");
    }
    if (!purposes.isEmpty()
        && !purposes.contains(Chains.SERVER_AUTH)
        && !purposes.contains(Chains.CLIENT_AUTH)) {
      warnings.add("it allows neither server nor client authentication: Kontiki will reject it");
    }
    if (Holder.of(certificate).groups().contains("system:masters")) {
      warnings.add("the group system:masters bypasses RBAC");
    }
  }

  private static String uses(X509Certificate certificate) {
    if (Chains.isAuthority(certificate)) {
      return "certificate signing (CA)";
    }
    Set<String> purposes = Chains.purposes(certificate);
    List<String> uses = new ArrayList<>();
    if (purposes.contains(Chains.SERVER_AUTH)) {
      uses.add("server");
    }
    if (purposes.contains(Chains.CLIENT_AUTH)) {
      uses.add("client");
    }
    if (purposes.isEmpty()) {
      return "any (no extended key usage)";
    }
    return uses.isEmpty() ? "other: " + purposes : String.join(" and ", uses);
  }

  static String key(Key key) {
    return switch (key) {
      case RSAKey rsa -> "RSA, " + rsa.getModulus().bitLength() + " bits";
      case ECKey ec -> "EC, " + ec.getParams().getOrder().bitLength() + " bits";
      default -> key.getAlgorithm();
    };
  }

  static boolean isSelfSigned(X509Certificate certificate) {
    return Chains.signedBy(certificate, certificate);
  }
}
