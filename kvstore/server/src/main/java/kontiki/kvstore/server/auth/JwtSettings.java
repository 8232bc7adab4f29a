package kontiki.kvstore.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import kontiki.kvstore.server.DurationFlags;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.jspecify.annotations.Nullable;

/** The algorithm and keys for JWTs. The signer is null if this member only verifies tokens. */
record JwtSettings(
    JWSAlgorithm method, @Nullable JWSSigner signer, JWSVerifier verifier, Duration ttl) {
  private static final List<String> METHODS =
      List.of(
          "HS256 HS384 HS512 RS256 RS384 RS512 PS256 PS384 PS512 ES256 ES384 ES512 EdDSA"
              .split(" "));

  /** The smallest block size of the HMAC hashes, and the longest secret that Nimbus requires. */
  private static final int HMAC_BLOCK_BYTES = 64;

  private static final byte[] ED25519_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");
  private static final byte[] PROBE = {1, 2, 3, 4};

  /**
   * @param flag {@code jwt,sign-method=ES256,priv-key=FILE,pub-key=FILE,ttl=10m}; the method and at
   *     least one key are required
   */
  static JwtSettings parse(String flag) {
    TreeMap<String, String> options = options(flag);
    String name = options.remove("sign-method");
    if (name == null || !METHODS.contains(name)) {
      throw invalidFlag("sign-method must be one of " + METHODS + ", not " + name);
    }
    JWSAlgorithm method = JWSAlgorithm.parse(name);
    String ttl = options.remove("ttl");
    String privateFile = options.remove("priv-key");
    String publicFile = options.remove("pub-key");
    if (!options.isEmpty()) {
      throw invalidFlag("unknown option " + options.firstKey());
    }
    if (privateFile == null && publicFile == null) {
      throw invalidFlag("priv-key=FILE or pub-key=FILE is required");
    }
    Duration lifetime =
        ttl == null ? Duration.ofMinutes(5) : DurationFlags.parse("--auth-token: ttl", ttl);
    try {
      if (JWSAlgorithm.Family.HMAC_SHA.contains(method)) {
        return symmetric(method, privateFile, publicFile, lifetime);
      }
      PrivateKey signingKey =
          privateFile == null ? null : Pem.privateKey(read(privateFile), privateFile);
      PublicKey verificationKey =
          publicFile != null
              ? publicKey(read(publicFile), publicFile)
              : derivePublicKey(signingKey, privateFile);
      JwtSettings settings =
          new JwtSettings(method, signer(signingKey), verifier(method, verificationKey), lifetime);
      settings.validateKeys();
      return settings;
    } catch (PkiException e) {
      throw invalidFlag(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException | JOSEException e) {
      throw invalidFlag("the key cannot be used with " + method + ": " + e.getMessage());
    }
  }

  /** As in etcd, the key is the whole file, including any trailing newline. */
  private static JwtSettings symmetric(
      JWSAlgorithm method, @Nullable String file, @Nullable String publicFile, Duration ttl)
      throws JOSEException {
    if (file == null || publicFile != null) {
      throw invalidFlag(method + " uses a single secret key: set priv-key=FILE and no pub-key");
    }
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(Path.of(file));
    } catch (IOException e) {
      throw invalidFlag("cannot read " + file + ": " + e.getMessage());
    }
    if (bytes.length == 0) {
      throw invalidFlag(file + " is empty");
    }
    // etcd accepts short secrets and Nimbus does not. HMAC itself pads a key with zeros to the
    // block size, so padding it here gives the same signatures.
    byte[] secret = Arrays.copyOf(bytes, Math.max(bytes.length, HMAC_BLOCK_BYTES));
    return new JwtSettings(method, new MACSigner(secret), new MACVerifier(secret), ttl);
  }

  /** As in etcd, RSA keys may be shorter than 2048 bits. */
  private static @Nullable JWSSigner signer(@Nullable PrivateKey key) throws JOSEException {
    return switch (key) {
      case null -> null;
      case RSAPrivateKey rsa -> new RSASSASigner(rsa, Set.of(AllowWeakRSAKey.getInstance()));
      case ECPrivateKey ec -> new ECDSASigner(ec);
      default -> new Ed25519Provider(key);
    };
  }

  private static JWSVerifier verifier(JWSAlgorithm method, PublicKey key) throws JOSEException {
    JWSVerifier verifier =
        switch (key) {
          case RSAPublicKey rsa -> new RSASSAVerifier(rsa);
          case ECPublicKey ec -> new ECDSAVerifier(ec);
          case EdECPublicKey ed -> new Ed25519Provider(ed);
          default -> null;
        };
    if (verifier == null || !verifier.supportedJWSAlgorithms().contains(method)) {
      throw invalidFlag(method + " needs a key of the matching type, not " + key.getAlgorithm());
    }
    return verifier;
  }

  /** As in etcd, a certificate is accepted in place of its public key. */
  private static PublicKey publicKey(String text, String origin) {
    return text.contains("-----BEGIN CERTIFICATE-----")
        ? Pem.certificates(text, origin).getFirst().getPublicKey()
        : Pem.publicKey(text, origin);
  }

  private static TreeMap<String, String> options(String flag) {
    TreeMap<String, String> options = new TreeMap<>();
    for (String option : flag.substring(flag.indexOf(',') + 1).split(",")) {
      int equals = option.indexOf('=');
      if (equals < 0
          || options.put(option.substring(0, equals), option.substring(equals + 1)) != null) {
        throw invalidFlag("option " + option + " is not NAME=VALUE, or is given twice");
      }
    }
    return options;
  }

  private static String read(String file) {
    try {
      return TextFiles.readPem(Path.of(file));
    } catch (IOException e) {
      throw invalidFlag("cannot read " + file + ": " + e.getMessage());
    }
  }

  /** Fails at startup rather than at the first login if the keys do not match each other. */
  private void validateKeys() throws JOSEException {
    JWSHeader header = new JWSHeader(method);
    if (signer != null && !verifier.verify(header, PROBE, signer.sign(header, PROBE))) {
      throw invalidFlag("priv-key and pub-key are not a pair");
    }
  }

  private static PublicKey derivePublicKey(@Nullable PrivateKey key, @Nullable String origin)
      throws GeneralSecurityException {
    return switch (key) {
      case RSAPrivateCrtKey rsa ->
          KeyFactory.getInstance("RSA")
              .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
      case ECPrivateKey ec -> derivePublicKey(ec);
      case EdECPrivateKey ed -> derivePublicKey(ed);
      case null, default -> throw invalidFlag(origin + " contains an unsupported key type");
    };
  }

  private static PublicKey derivePublicKey(ECPrivateKey key) throws GeneralSecurityException {
    int bits = key.getParams().getCurve().getField().getFieldSize();
    var point = CustomNamedCurves.getByName("P-" + bits).getG().multiply(key.getS()).normalize();
    BigInteger x = point.getAffineXCoord().toBigInteger();
    BigInteger y = point.getAffineYCoord().toBigInteger();
    return KeyFactory.getInstance("EC")
        .generatePublic(new ECPublicKeySpec(new ECPoint(x, y), key.getParams()));
  }

  private static PublicKey derivePublicKey(EdECPrivateKey key) throws GeneralSecurityException {
    byte[] secret = key.getBytes().orElseThrow();
    byte[] point = new Ed25519PrivateKeyParameters(secret).generatePublicKey().getEncoded();
    byte[] encoded =
        ByteBuffer.allocate(ED25519_PREFIX.length + point.length)
            .put(ED25519_PREFIX)
            .put(point)
            .array();
    return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded));
  }

  private static EtcdMemberStartException invalidFlag(String reason) {
    return new EtcdMemberStartException("--auth-token: " + reason);
  }
}
