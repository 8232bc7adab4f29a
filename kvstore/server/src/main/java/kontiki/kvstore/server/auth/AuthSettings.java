package kontiki.kvstore.server.auth;

import java.time.Duration;

/**
 * Authentication settings.
 *
 * @param token as in etcd's {@code --auth-token}: {@code simple} or {@code jwt,...}
 * @param tokenTtl lifetime of an unused simple token
 * @param bcryptCost base-2 logarithm of the number of rounds, 4 to 31
 */
public record AuthSettings(String token, Duration tokenTtl, int bcryptCost) {
  public static final AuthSettings DEFAULT = new AuthSettings("simple", Duration.ofMinutes(5), 10);
}
