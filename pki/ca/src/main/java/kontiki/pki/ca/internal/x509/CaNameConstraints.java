package kontiki.pki.ca.internal.x509;

import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/** Applies a CA's name constraints (RFC 5280, 4.2.1.10) to the SANs of a server. Stateless. */
public final class CaNameConstraints {
  private CaNameConstraints() {}

  /** Throws PkiException if the CA does not allow one of the SANs. */
  public static void require(X509Certificate ca, X509Certificate server) {
    Extension extension;
    try {
      extension = new JcaX509CertificateHolder(ca).getExtension(Extension.nameConstraints);
    } catch (CertificateEncodingException e) {
      throw new PkiException("cannot encode " + ca.getSubjectX500Principal(), e);
    }
    if (extension == null) {
      return;
    }
    NameConstraints constraints = NameConstraints.getInstance(extension.getParsedValue());
    PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
    if (constraints.getPermittedSubtrees() != null) {
      validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
    }
    if (constraints.getExcludedSubtrees() != null) {
      for (GeneralSubtree excluded : constraints.getExcludedSubtrees()) {
        validator.addExcludedSubtree(excluded);
      }
    }
    for (String san : Certificates.sans(server)) {
      GeneralName name = CertificateAuthority.name(san);
      try {
        validator.checkPermitted(name);
        validator.checkExcluded(name);
      } catch (NameConstraintValidatorException e) {
        throw new PkiException(
            ("the name constraints of %s do not allow the SAN %s, so clients would reject the"
                    + " certificate: use a CA that allows it")
                .formatted(ca.getSubjectX500Principal().getName(), san),
            e);
      }
    }
  }
}
