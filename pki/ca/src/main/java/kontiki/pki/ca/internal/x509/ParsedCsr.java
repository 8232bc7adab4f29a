package kontiki.pki.ca.internal.x509;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import kontiki.pki.ca.CertificateSubject;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.jspecify.annotations.Nullable;

/** A verified CSR, with the fields that a CA needs to sign it. Immutable. */
public final class ParsedCsr {
  private final PKCS10CertificationRequest request;
  private final PublicKey key;
  private final CertificateSubject parsedSubject;

  /** A subject alternative name, with its tag in the GeneralName of RFC 5280. */
  public record San(int tag, String text) {}

  private ParsedCsr(
      PKCS10CertificationRequest request, PublicKey key, CertificateSubject parsedSubject) {
    this.parsedSubject = parsedSubject;
    this.request = request;
    this.key = key;
  }

  /** Throws a PkiException unless the text is a CSR that is signed with its own key. */
  public static ParsedCsr parse(String pem) {
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      if (!(parser.readObject() instanceof PKCS10CertificationRequest request)) {
        throw new PkiException("no PEM block of type CERTIFICATE REQUEST found");
      }
      PublicKey key = new JcaPKCS10CertificationRequest(request).getPublicKey();
      if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
        throw new PkiException("the CSR is not signed with its own key");
      }
      ParsedCsr parsed =
          new ParsedCsr(
              request,
              key,
              CertificateSubject.of(new X500Principal(request.getSubject().getEncoded())));
      // Fields are decoded lazily. Decode them now so that a malformed CSR fails here.
      var _ = parsed.commonName();
      var _ = parsed.sans();
      return parsed;
    } catch (PkiException e) {
      throw e;
    } catch (IOException
        | GeneralSecurityException
        | OperatorCreationException
        | PKCSException
        | RuntimeException e) {
      // Bouncy Castle throws many kinds of unchecked exceptions for malformed input.
      throw new PkiException("cannot parse the CSR: " + e.getMessage(), e);
    }
  }

  /** Returns the subject's common name; empty if there is none. */
  public String commonName() {
    return parsedSubject.user();
  }

  public CertificateSubject parsedSubject() {
    return parsedSubject;
  }

  /** Returns the requested email addresses, DNS names, URIs and IP addresses, in order. */
  public List<San> sans() {
    Extension names = names();
    if (names == null) {
      return List.of();
    }
    List<San> sans = new ArrayList<>();
    for (GeneralName name : GeneralNames.getInstance(names.getParsedValue()).getNames()) {
      switch (name.getTagNo()) {
        case GeneralName.rfc822Name, GeneralName.dNSName, GeneralName.uniformResourceIdentifier ->
            sans.add(new San(name.getTagNo(), name.getName().toString()));
        case GeneralName.iPAddress -> sans.add(new San(name.getTagNo(), address(name)));
        default -> {}
      }
    }
    return sans;
  }

  private static String address(GeneralName name) {
    try {
      byte[] octets = ASN1OctetString.getInstance(name.getName()).getOctets();
      return InetAddress.getByAddress(octets).getHostAddress();
    } catch (UnknownHostException e) {
      throw new PkiException("the CSR has an IP address of invalid length", e);
    }
  }

  X500Name subject() {
    return request.getSubject();
  }

  public PublicKey key() {
    return key;
  }

  /** Returns the requested SAN extension, or null. */
  @Nullable Extension names() {
    Extensions requested = request.getRequestedExtensions();
    return requested == null ? null : requested.getExtension(Extension.subjectAlternativeName);
  }
}
