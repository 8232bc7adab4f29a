package kontiki.kvstore.server;

import java.time.Duration;
import kontiki.kvstore.server.auth.AuthSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags for auth tokens and password hashing. */
final class AuthOptions {
  private static final Logger LOG = LoggerFactory.getLogger(AuthOptions.class);

  @Option(
      names = "--auth-token",
      paramLabel = "KIND",
      description = {
        "Type of auth token: simple (default), or",
        "jwt,sign-method=ES256,priv-key=FILE,pub-key=FILE,ttl=10m (methods: RS, PS, ES, HS with"
            + " 256, 384 or 512, EdDSA)."
      })
  String token = AuthSettings.DEFAULT.token();

  @Option(
      names = "--auth-token-ttl",
      paramLabel = "SECONDS",
      description = "Lifetime of an unused simple token. Default: 300")
  int tokenTtlSeconds = Math.toIntExact(AuthSettings.DEFAULT.tokenTtl().toSeconds());

  @Option(
      names = "--bcrypt-cost",
      paramLabel = "N",
      description = "Bcrypt cost for passwords; each increment doubles the time. Default: 10")
  int bcryptCost = AuthSettings.DEFAULT.bcryptCost();

  AuthSettings settings() {
    int cost = bcryptCost;
    if (cost < 4 || cost > 31) {
      cost = AuthSettings.DEFAULT.bcryptCost();
      LOG.warn("--bcrypt-cost must be between 4 and 31, so {} is used, as in etcd", cost);
    }
    if (tokenTtlSeconds < 0) {
      throw new EtcdMemberStartException("--auth-token-ttl must not be negative");
    }
    return new AuthSettings(
        token,
        tokenTtlSeconds == 0
            ? AuthSettings.DEFAULT.tokenTtl()
            : Duration.ofSeconds(tokenTtlSeconds),
        cost);
  }
}
