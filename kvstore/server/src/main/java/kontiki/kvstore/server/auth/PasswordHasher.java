package kontiki.kvstore.server.auth;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.RefusedException;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * Hashes and verifies passwords with bcrypt, in etcd's format. Deliberately slow. Thread-safe, with
 * limited concurrency.
 */
public final class PasswordHasher {
  private static final Pattern HASH =
      Pattern.compile("\\$2[abxy]?\\$(0[4-9]|[12]\\d|3[01])\\$[./A-Za-z0-9]{53}");
  private static final int MAX_BYTES = 72;
  private static final int SALT_BYTES = 16;

  private final int cost;
  private final SecureRandom random = new SecureRandom();

  /** Concurrent logins must leave CPU for other requests. */
  private final Semaphore permits =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  /**
   * @param cost 4 to 31; each increment doubles the time
   */
  public PasswordHasher(int cost) {
    this.cost = cost;
  }

  /** Returns the hash in the form used in requests: its text, base64-encoded. */
  public String hash(String password) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_BYTES) {
      throw new RefusedException(EtcdError.PASSWORD_TOO_LONG);
    }
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    String hash = withPermit(() -> OpenBSDBCrypt.generate("2a", bytes, salt, cost));
    return Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns whether the password matches; false if the hash is malformed. */
  public boolean matches(ByteString hash, String password) {
    String text = hash.toStringUtf8();
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    return HASH.matcher(text).matches()
        && withPermit(() -> OpenBSDBCrypt.checkPassword(text, bytes));
  }

  private <T> T withPermit(Supplier<T> work) {
    permits.acquireUninterruptibly();
    try {
      return work.get();
    } finally {
      permits.release();
    }
  }
}
