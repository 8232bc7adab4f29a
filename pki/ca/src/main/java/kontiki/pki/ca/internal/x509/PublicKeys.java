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
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.jcajce.provider.asymmetric.util.EC5Util;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/** Extracts public keys. Stateless. */
public final class PublicKeys {
  private PublicKeys() {}

  /** Implements {@link Pem#publicKeys}. */
  public static List<PublicKey> parse(String text, String origin) {
    List<PublicKey> keys = new ArrayList<>();
    for (PemBlocks.Block block : PemBlocks.blocks(text, origin)) {
      String pem = PemBlocks.encode(block.label(), block.der());
      if (block.label().equals("PUBLIC KEY")) {
        keys.add(Pem.publicKey(pem, origin));
      } else if (block.label().equals("CERTIFICATE")) {
        keys.add(Pem.certificates(pem, origin).getFirst().getPublicKey());
      } else if (block.label().endsWith("PRIVATE KEY")) {
        keys.add(derive(Pem.privateKey(pem, origin), origin));
      }
    }
    if (keys.isEmpty()) {
      throw new PkiException(origin + ": contains no PEM public key, private key or certificate");
    }
    return keys.stream().distinct().toList();
  }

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
