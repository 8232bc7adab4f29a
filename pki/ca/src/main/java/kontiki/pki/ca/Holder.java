package kontiki.pki.ca;

import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The user and groups of a certificate, as the cluster's servers read them.
 *
 * @param name the common name, for display; empty if there is none
 * @param groups the organizations, in order
 * @param hasMore whether the subject has anything other than organizations and exactly one common
 *     name
 */
record Holder(String name, List<String> groups, boolean hasMore) {
  /**
   * Reads a certificate's subject.
   *
   * @throws PkiException if a name is not a valid string
   */
  static Holder of(X509Certificate certificate) {
    return of(CertificateSubject.of(certificate));
  }

  /** Reads a CSR's subject. */
  static Holder of(CertificateRequest request) {
    return of(request.parsedSubject());
  }

  private static Holder of(CertificateSubject subject) {
    return new Holder(
        String.join(" or ", subject.commonNames()),
        subject.organizations(),
        subject.hasOtherAttributes() || subject.commonNames().size() != 1);
  }

  /** Returns whether the user and groups are those of the spec. */
  boolean is(LeafPlan leaf) {
    return name.equals(leaf.commonName()) && groups.equals(leaf.groups());
  }

  @Override
  public String toString() {
    String who = name.isEmpty() ? "(no common name)" : name;
    return switch (groups.size()) {
      case 0 -> who;
      case 1 -> who + ", in the group " + groups.getFirst();
      default -> who + ", in the groups " + String.join(", ", groups);
    };
  }
}
