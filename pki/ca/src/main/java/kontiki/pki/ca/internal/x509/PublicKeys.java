package kontiki.pki.ca.internal.x509;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.KeySpec;
import java.security.spec.RSAPublicKeySpec;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.jcajce.provider.asymmetric.util.EC5Util;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/** Derives public keys from private keys. Stateless. */
public final class PublicKeys {
  private PublicKeys() {}

  /** Derives the public key of an RSA or ECDSA key. */
  public static PublicKey derive(PrivateKey key, String origin) {
    try {
      KeySpec spec =
          switch (key) {
            case RSAPrivateCrtKey rsa ->
                new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent());
            case ECPrivateKey ec -> new ECPublicKeySpec(publicPoint(ec), ec.getParams());
            default -> throw new PkiException(origin + ": the key must be an RSA or ECDSA key");
          };
      return KeyFactory.getInstance(key.getAlgorithm()).generatePublic(spec);
    } catch (GeneralSecurityException e) {
      throw new PkiException(origin + ": cannot derive the public key: " + e.getMessage(), e);
    }
  }

  private static ECPoint publicPoint(ECPrivateKey key) {
    var generator = EC5Util.convertSpec(key.getParams()).getG();
    return EC5Util.convertPoint(new FixedPointCombMultiplier().multiply(generator, key.getS()));
  }
}
