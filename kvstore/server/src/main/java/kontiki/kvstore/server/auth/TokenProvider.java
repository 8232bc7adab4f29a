package kontiki.kvstore.server.auth;

import java.time.InstantSource;
import java.util.function.LongSupplier;
import kontiki.kvstore.mvcc.AuthState;
import kontiki.kvstore.mvcc.Identity;
import kontiki.kvstore.server.EtcdMemberStartException;
import org.jspecify.annotations.Nullable;

/** Resolves auth tokens to identities. Thread-safe. */
public sealed interface TokenProvider permits SimpleTokenProvider, JwtTokenProvider {
  /** Returns the token's identity, or null if the token is invalid or expired. */
  @Nullable Identity verify(String token, AuthState auth);

  /**
   * @param nanoTime a clock like {@link System#nanoTime}, for simple tokens
   * @throws EtcdMemberStartException if the settings are invalid
   */
  static TokenProvider of(AuthSettings settings, InstantSource clock, LongSupplier nanoTime) {
    if (settings.token().equals("simple")) {
      return new SimpleTokenProvider(settings.tokenTtl(), nanoTime);
    }
    if (settings.token().startsWith("jwt,")) {
      return new JwtTokenProvider(JwtSettings.parse(settings.token()), clock);
    }
    throw new EtcdMemberStartException(
        "--auth-token must be simple or"
            + " jwt,sign-method=METHOD,priv-key=FILE,pub-key=FILE,ttl=DURATION; not "
            + settings.token());
  }
}
