package kontiki.pki.ca.internal.x509;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.generators.ECKeyPairGenerator;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECKeyGenerationParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.bc.BcECContentSignerBuilder;

/**
 * Generates P-256 keys and signs with them, using Bouncy Castle. The JDK's implementation first
 * precomputes a table for the curve, which at member startup takes longer than all other
 * certificate work. Thread-safe.
 */
public final class P256Keys {
  private static final String NAME = "secp256r1";
  private static final ECDomainParameters CURVE =
      new ECDomainParameters(CustomNamedCurves.getByName(NAME));
  private static final AlgorithmIdentifier SIGNATURE =
      new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
  private static final AlgorithmIdentifier DIGEST =
      new AlgorithmIdentifier(NISTObjectIdentifiers.id_sha256);

  private P256Keys() {}

  /** Generates a key pair and converts it to JDK key objects. */
  public static KeyPair newKeys(SecureRandom random) throws GeneralSecurityException {
    ECKeyPairGenerator generator = new ECKeyPairGenerator();
    generator.init(new ECKeyGenerationParameters(CURVE, random));
    var generated = generator.generateKeyPair();
    BigInteger secret = ((ECPrivateKeyParameters) generated.getPrivate()).getD();
    var point = ((ECPublicKeyParameters) generated.getPublic()).getQ().normalize();
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
    parameters.init(new ECGenParameterSpec(NAME));
    ECParameterSpec curve = parameters.getParameterSpec(ECParameterSpec.class);
    ECPoint publicPoint =
        new ECPoint(point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
    KeyFactory keys = KeyFactory.getInstance("EC");
    return new KeyPair(
        keys.generatePublic(new ECPublicKeySpec(publicPoint, curve)),
        keys.generatePrivate(new ECPrivateKeySpec(secret, curve)));
  }

  /** Returns whether {@link #signer} supports the key. */
  public static boolean isCurveOf(ECPrivateKey key) {
    return key.getParams().getOrder().equals(CURVE.getN());
  }

  /** Returns a signer for ECDSA with SHA-256. */
  public static ContentSigner signer(ECPrivateKey key, SecureRandom random)
      throws OperatorCreationException {
    return new BcECContentSignerBuilder(SIGNATURE, DIGEST)
        .setSecureRandom(random)
        .build(new ECPrivateKeyParameters(key.getS(), CURVE));
  }
}
