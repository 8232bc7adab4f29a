package kontiki.base.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidParameterSpecException;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate with an empty issuer or subject, which Go accepts and the JDK does not parse. The
 * JDK parses a copy in which both are filled in. The names, the encoding and the signature are
 * those of the original. Immutable and thread-safe.
 */
final class NamelessCertificate extends X509Certificate {
  private static final long serialVersionUID = 1L;

  private static final int VERSION_TAG = 0xa0;
  private static final int EMPTY_NAME_BYTES = 2;

  private final byte[] encoded;
  private final byte[] signed;
  private final X500Principal issuer;
  private final X500Principal subject;
  private final X509Certificate named;

  /**
   * @throws CertificateException if the certificate is malformed in another way
   */
  NamelessCertificate(byte[] der, CertificateFactory jdk) throws CertificateException {
    try {
      encoded = Der.element(ByteBuffer.wrap(der));
      byte[][] parts = children(encoded);
      signed = parts[0];
      byte[][] fields = children(signed);
      int issuerIndex = (fields[0][0] & 0xff) == VERSION_TAG ? 3 : 2;
      issuer = fillIn(fields, issuerIndex);
      subject = fillIn(fields, issuerIndex + 2);
      parts[0] = Der.encode(signed[0], fields);
      named =
          (X509Certificate)
              jdk.generateCertificate(new ByteArrayInputStream(Der.encode(encoded[0], parts)));
    } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new CertificateParsingException("malformed certificate", e);
    }
    if (!issuer.getName().isEmpty() && !subject.getName().isEmpty()) {
      throw new CertificateParsingException("malformed certificate");
    }
  }

  private static byte[][] children(byte[] sequence) {
    ByteBuffer content = Der.content(ByteBuffer.wrap(sequence));
    List<byte[]> children = new ArrayList<>();
    while (content.hasRemaining()) {
      children.add(Der.element(content));
    }
    return children.toArray(byte[][]::new);
  }

  /** Replaces a name if it is empty, and returns the original. */
  private static X500Principal fillIn(byte[][] fields, int index) {
    X500Principal original = new X500Principal(fields[index]);
    if (fields[index].length == EMPTY_NAME_BYTES) {
      fields[index] = new X500Principal("O=none").getEncoded();
    }
    return original;
  }

  /** Returns the copy, whose signature is invalid. */
  X509Certificate named() {
    return named;
  }

  @Override
  public byte[] getEncoded() {
    return encoded.clone();
  }

  @Override
  public byte[] getTBSCertificate() {
    return signed.clone();
  }

  @Override
  public X500Principal getIssuerX500Principal() {
    return issuer;
  }

  @Override
  public X500Principal getSubjectX500Principal() {
    return subject;
  }

  @Deprecated
  @Override
  public Principal getIssuerDN() {
    return issuer;
  }

  @Deprecated
  @Override
  public Principal getSubjectDN() {
    return subject;
  }

  @Override
  public void verify(PublicKey key)
      throws CertificateException,
          NoSuchAlgorithmException,
          InvalidKeyException,
          SignatureException {
    Signature signature = Signature.getInstance(getSigAlgName());
    if (getSigAlgName().equals("RSASSA-PSS")) {
      try {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance(getSigAlgName());
        parameters.init(getSigAlgParams());
        signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
      } catch (IOException | InvalidParameterSpecException | InvalidAlgorithmParameterException e) {
        throw new CertificateException("invalid signature parameters", e);
      }
    }
    signature.initVerify(key);
    signature.update(signed);
    if (!signature.verify(getSignature())) {
      throw new SignatureException("the signature does not match");
    }
  }

  @Override
  public void verify(PublicKey key, String provider)
      throws CertificateException,
          NoSuchAlgorithmException,
          InvalidKeyException,
          SignatureException {
    verify(key);
  }

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    named.checkValidity();
  }

  @Override
  public void checkValidity(Date date)
      throws CertificateExpiredException, CertificateNotYetValidException {
    named.checkValidity(date);
  }

  @Override
  public int getVersion() {
    return named.getVersion();
  }

  @Override
  public BigInteger getSerialNumber() {
    return named.getSerialNumber();
  }

  @Override
  public Date getNotBefore() {
    return named.getNotBefore();
  }

  @Override
  public Date getNotAfter() {
    return named.getNotAfter();
  }

  @Override
  public byte[] getSignature() {
    return named.getSignature();
  }

  @Override
  public String getSigAlgName() {
    return named.getSigAlgName();
  }

  @Override
  public String getSigAlgOID() {
    return named.getSigAlgOID();
  }

  @Override
  public byte[] getSigAlgParams() {
    return named.getSigAlgParams();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    return named.getIssuerUniqueID();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    return named.getSubjectUniqueID();
  }

  @Override
  public boolean[] getKeyUsage() {
    return named.getKeyUsage();
  }

  @Override
  public List<String> getExtendedKeyUsage() throws CertificateParsingException {
    return named.getExtendedKeyUsage();
  }

  @Override
  public int getBasicConstraints() {
    return named.getBasicConstraints();
  }

  @Override
  public Collection<List<?>> getSubjectAlternativeNames() throws CertificateParsingException {
    return named.getSubjectAlternativeNames();
  }

  @Override
  public PublicKey getPublicKey() {
    return named.getPublicKey();
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return named.hasUnsupportedCriticalExtension();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return named.getCriticalExtensionOIDs();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    return named.getNonCriticalExtensionOIDs();
  }

  @Override
  public byte[] getExtensionValue(String oid) {
    return named.getExtensionValue(oid);
  }

  @Override
  public String toString() {
    return named.toString();
  }
}
