package kontiki.orchestrator.component.auth;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.base.Internal;
import kontiki.pki.ca.CertificateSubject;

/**
 * The authenticated user of a request.
 *
 * @param uid empty if the user has none
 * @param extra additional attributes from the authenticator
 */
@Internal
public record RequestUser(
    String user, String uid, List<String> groups, Map<String, List<String>> extra) {
  /**
   * Returns the user of a verified certificate: the common name is the user name, and the
   * organizations are the groups.
   *
   * @throws PkiException if the subject is ambiguous
   */
  static RequestUser of(X509Certificate certificate) {
    CertificateSubject subject = CertificateSubject.of(certificate);
    List<String> groups = new ArrayList<>(subject.organizations());
    groups.add("system:authenticated");
    return new RequestUser(subject.user(), "", groups, Map.of());
  }
}
