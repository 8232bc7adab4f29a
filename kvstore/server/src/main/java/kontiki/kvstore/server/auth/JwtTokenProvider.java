package kontiki.kvstore.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.regex.Pattern;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.AuthState;
import kontiki.kvstore.mvcc.Identity;
import kontiki.kvstore.mvcc.RefusedException;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies JWTs (RFC 7519). Any member with the public key can verify them, and they
 * survive restarts. A token holds the user name, the auth revision at which it was issued, and its
 * expiry. Thread-safe.
 */
public final class JwtTokenProvider implements TokenProvider {
  /** Longer tokens cannot have been issued by this store. */
  static final int MAX_CHARACTERS = 8 << 10;

  /** Nimbus would skip characters that are not Base64 instead of rejecting the token. */
  private static final Pattern COMPACT_FORM = Pattern.compile("[\\w=-]+\\.[\\w=-]+\\.[\\w=-]+");

  private final JwtSettings settings;
  private final InstantSource clock;

  JwtTokenProvider(JwtSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /**
   * Issues a token for a user whose password has been verified.
   *
   * @throws RefusedException if this member has no signing key
   */
  public String sign(String user, long authRevision) {
    if (settings.signer() == null) {
      throw new RefusedException(EtcdError.VERIFY_ONLY);
    }
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(settings.method()).type(JOSEObjectType.JWT).build(),
            new JWTClaimsSet.Builder()
                .expirationTime(Date.from(clock.instant().plus(settings.ttl())))
                .claim("revision", authRevision)
                .claim("username", user)
                .build());
    try {
      token.sign(settings.signer());
    } catch (JOSEException e) {
      throw new IllegalStateException("failed to sign the token", e);
    }
    return token.serialize();
  }

  @Override
  public @Nullable Identity verify(String token, AuthState auth) {
    if (token.length() > MAX_CHARACTERS || !COMPACT_FORM.matcher(token).matches()) {
      return null;
    }
    try {
      SignedJWT parsed = SignedJWT.parse(token);
      // A verifier supports a family of algorithms. Accept only the configured one.
      return settings.method().equals(parsed.getHeader().getAlgorithm())
              && parsed.verify(settings.verifier())
          ? identity(parsed.getJWTClaimsSet())
          : null;
    } catch (ParseException | JOSEException | RuntimeException e) {
      // Nimbus throws unchecked exceptions for some malformed headers, such as JSON null.
      return null;
    }
  }

  private @Nullable Identity identity(JWTClaimsSet claims) {
    Instant now = clock.instant();
    boolean notYetValid =
        claims.getNotBeforeTime() instanceof Date from && now.isBefore(from.toInstant());
    boolean expired =
        claims.getExpirationTime() instanceof Date until && !now.isBefore(until.toInstant());
    if (!notYetValid
        && !expired
        && claims.getClaim("username") instanceof String user
        && claims.getClaim("revision") instanceof Number revision) {
      return new Identity(user, revision.longValue());
    }
    return null;
  }
}
