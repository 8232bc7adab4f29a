package kontiki.orchestrator.controllers.serviceaccount;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.util.Set;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.SecretCipher;

/**
 * Signs the tokens in Secrets of type {@code kubernetes.io/service-account-token}: non-expiring
 * JWTs with the same claims as in Kubernetes. Thread-safe.
 */
public final class LegacyTokenSigner {
  private static final String ISSUER = "kubernetes/serviceaccount";
  private static final String PREFIX = "kubernetes.io/serviceaccount/";

  private final PrivateKey key;

  private LegacyTokenSigner(PrivateKey key) {
    this.key = key;
  }

  /**
   * Creates a signer from a PEM-encoded RSA or EC private key, in PKCS #8, PKCS #1 or SEC 1 format.
   *
   * @throws PkiException if the text contains no such key
   */
  public static LegacyTokenSigner ofPem(String pem) {
    PrivateKey key = Pem.privateKey(pem, "the service account key");
    if (!(key instanceof RSAPrivateKey || key instanceof ECPrivateKey)) {
      throw new PkiException("the service account key must be an RSA or EC key");
    }
    return new LegacyTokenSigner(key);
  }

  /** Returns a cipher that only the holders of the service account key can derive. */
  public SecretCipher cipher(String label) {
    return SecretCipher.derive(key, label);
  }

  /** Returns a token for a ServiceAccount, bound to the Secret that holds it. */
  String sign(String namespace, String account, String accountUid, String secret) {
    JWTClaimsSet claims =
        new JWTClaimsSet.Builder()
            .issuer(ISSUER)
            .subject("system:serviceaccount:" + namespace + ":" + account)
            .claim(PREFIX + "namespace", namespace)
            .claim(PREFIX + "secret.name", secret)
            .claim(PREFIX + "service-account.name", account)
            .claim(PREFIX + "service-account.uid", accountUid)
            .build();
    try {
      JWSSigner signer =
          key instanceof ECPrivateKey ec
              ? new ECDSASigner(ec)
              : new RSASSASigner(key, Set.of(AllowWeakRSAKey.getInstance()));
      JWSAlgorithm algorithm =
          signer instanceof ECDSASigner ec ? ec.supportedECDSAAlgorithm() : JWSAlgorithm.RS256;
      SignedJWT token =
          new SignedJWT(new JWSHeader.Builder(algorithm).type(JOSEObjectType.JWT).build(), claims);
      token.sign(signer);
      return token.serialize();
    } catch (JOSEException e) {
      throw new IllegalStateException("cannot sign with the service-account key", e);
    }
  }
}
