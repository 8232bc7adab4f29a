package kontiki.pki.ca.internal.x509;

import java.security.cert.X509Certificate;
import java.util.List;
import kontiki.pki.ca.CertificateSubject;

/**
 * The user and groups of a certificate, as the cluster's servers read them.
 *
 * @param name the common name, for display; empty if there is none
 * @param groups the organizations, in order
 * @param hasExtraAttributes whether the subject has anything other than organizations and exactly
 *     one common name
 */
public record SubjectIdentity(String name, List<String> groups, boolean hasExtraAttributes) {
  /** Reads the subject, or throws PkiException if a name is not a valid string. */
  public static SubjectIdentity of(X509Certificate certificate) {
    return of(CertificateSubject.of(certificate));
  }

  /** Reads a CSR's subject. */
  public static SubjectIdentity of(ParsedCsr request) {
    return of(request.parsedSubject());
  }

  private static SubjectIdentity of(CertificateSubject subject) {
    return new SubjectIdentity(
        String.join(" or ", subject.commonNames()),
        subject.organizations(),
        subject.hasOtherAttributes() || subject.commonNames().size() != 1);
  }

  /** Returns whether the user and groups are those of the spec. */
  boolean matches(LeafCertificateSpec leaf) {
    return name.equals(leaf.commonName()) && groups.equals(leaf.groups());
  }

  @Override
  public String toString() {
    String user = name.isEmpty() ? "(no common name)" : name;
    return switch (groups.size()) {
      case 0 -> user;
      case 1 -> user + ", in the group " + groups.getFirst();
      default -> user + ", in the groups " + String.join(", ", groups);
    };
  }
}
