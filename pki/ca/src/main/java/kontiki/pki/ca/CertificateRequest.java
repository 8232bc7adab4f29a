package kontiki.pki.ca;

import java.util.List;
import java.util.stream.Stream;
import kontiki.pki.ca.internal.x509.ParsedCsr;
import org.bouncycastle.asn1.x509.GeneralName;

/** A certificate signing request, or CSR (PKCS #10, RFC 2986). Immutable. */
public final class CertificateRequest {
  /** The types of subject alternative name (SAN). */
  public enum NameKind {
    EMAIL(GeneralName.rfc822Name),
    DNS(GeneralName.dNSName),
    URI(GeneralName.uniformResourceIdentifier),
    IP(GeneralName.iPAddress);

    private final int tag;

    NameKind(int tag) {
      this.tag = tag;
    }
  }

  private final ParsedCsr csr;

  private CertificateRequest(ParsedCsr csr) {
    this.csr = csr;
  }

  /**
   * Parses a CSR.
   *
   * @param pem a PEM block of type CERTIFICATE REQUEST
   * @throws PkiException if the text is not a CSR, the subject is ambiguous, or the CSR is not
   *     signed with its own key
   */
  public static CertificateRequest parse(String pem) {
    return new CertificateRequest(ParsedCsr.parse(pem));
  }

  /** Returns the subject's common name; empty if there is none. */
  public String commonName() {
    return csr.commonName();
  }

  public List<String> organizations() {
    return csr.parsedSubject().organizations();
  }

  /** Returns the types of the requested SANs. Unknown types are skipped. */
  public List<NameKind> nameKinds() {
    return csr.sans().stream()
        .flatMap(san -> Stream.of(NameKind.values()).filter(kind -> kind.tag == san.tag()))
        .toList();
  }

  /** Returns the requested SANs of one type, with IP addresses in their usual text form. */
  public List<String> names(NameKind kind) {
    return csr.sans().stream()
        .filter(san -> san.tag() == kind.tag)
        .map(ParsedCsr.San::text)
        .toList();
  }

  public ParsedCsr csr() {
    return csr;
  }
}
