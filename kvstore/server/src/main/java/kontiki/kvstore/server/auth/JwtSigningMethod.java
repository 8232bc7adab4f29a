package kontiki.kvstore.server.auth;

import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.ECPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The supported JWT signature algorithms, from RFC 7518 and RFC 8037. */
enum JwtSigningMethod {
  HS256("HmacSHA256", "HMAC", 0),
  HS384("HmacSHA384", "HMAC", 0),
  HS512("HmacSHA512", "HMAC", 0),
  RS256("SHA256withRSA", "RSA", 0),
  RS384("SHA384withRSA", "RSA", 0),
  RS512("SHA512withRSA", "RSA", 0),
  PS256("RSASSA-PSS", "RSA", 256),
  PS384("RSASSA-PSS", "RSA", 384),
  PS512("RSASSA-PSS", "RSA", 512),
  ES256("SHA256withECDSAinP1363Format", "EC", 256),
  ES384("SHA384withECDSAinP1363Format", "EC", 384),
  ES512("SHA512withECDSAinP1363Format", "EC", 521),
  EdDSA("Ed25519", "EdDSA", 0);

  private final String signature;
  private final String keyAlgorithm;

  /** Size of the RSASSA-PSS hash or of the curve. */
  private final int bits;

  JwtSigningMethod(String signature, String keyAlgorithm, int bits) {
    this.signature = signature;
    this.keyAlgorithm = keyAlgorithm;
    this.bits = bits;
  }

  /** Returns the method with this name, or null. */
  static @Nullable JwtSigningMethod forName(String name) {
    for (JwtSigningMethod method : values()) {
      if (method.name().equals(name)) {
        return method;
      }
    }
    return null;
  }

  /** Returns whether a single secret key both signs and verifies. */
  boolean isSymmetric() {
    return keyAlgorithm.equals("HMAC");
  }

  /** Creates the key for a symmetric method from bytes of any length. */
  SecretKey secret(byte[] bytes) {
    return new SecretKeySpec(bytes, signature);
  }

  /** Returns whether the key has the algorithm and curve that this method requires. */
  boolean accepts(Key key) {
    return key.getAlgorithm().equals(isSymmetric() ? signature : keyAlgorithm)
        && (!(key instanceof ECPublicKey ec)
            || ec.getParams().getCurve().getField().getFieldSize() == bits);
  }

  byte[] sign(Key key, byte[] bytes) throws GeneralSecurityException {
    if (isSymmetric()) {
      Mac mac = Mac.getInstance(signature);
      mac.init(key);
      return mac.doFinal(bytes);
    }
    Signature signer = signature();
    signer.initSign((PrivateKey) key);
    signer.update(bytes);
    return signer.sign();
  }

  boolean verify(Key key, byte[] bytes, byte[] signed) throws GeneralSecurityException {
    if (isSymmetric()) {
      return MessageDigest.isEqual(sign(key, bytes), signed);
    }
    Signature verifier = signature();
    verifier.initVerify((PublicKey) key);
    verifier.update(bytes);
    try {
      return verifier.verify(signed);
    } catch (SignatureException e) {
      // For example, the signature has the wrong length.
      return false;
    }
  }

  private Signature signature() throws GeneralSecurityException {
    Signature instance = Signature.getInstance(signature);
    if (signature.equals("RSASSA-PSS")) {
      setPss(instance);
    }
    return instance;
  }

  /** The salt is as long as the hash. */
  private void setPss(Signature instance) throws InvalidAlgorithmParameterException {
    instance.setParameter(
        new PSSParameterSpec(
            "SHA-" + bits,
            "MGF1",
            new MGF1ParameterSpec("SHA-" + bits),
            bits / Byte.SIZE,
            PSSParameterSpec.TRAILER_FIELD_BC));
  }
}
