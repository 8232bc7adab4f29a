package kontiki.orchestrator.dashboard.server;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Optional;

/**
 * Trades one-time codes for the secret that every API request must carry. Both exist only in this
 * process. Thread-safe.
 */
public final class Sessions {
  /** How long a code is valid. */
  public static final Duration CODE_LIFETIME = Duration.ofMinutes(10);

  private static final int MAX_CODES = 16;

  private record Code(String value, Instant expires) {}

  private final SecureRandom random = new SecureRandom();
  private final InstantSource clock;
  private final String secret;
  private final Deque<Code> codes = new ArrayDeque<>();

  public Sessions(InstantSource clock) {
    this.clock = clock;
    this.secret = randomText();
  }

  /** Returns a code that {@link #redeem} accepts once. */
  public synchronized String newCode() {
    if (codes.size() == MAX_CODES) {
      codes.removeFirst();
    }
    codes.add(new Code(randomText(), clock.instant().plus(CODE_LIFETIME)));
    return codes.getLast().value();
  }

  /** Returns the secret, or empty if the code is wrong, used or expired. */
  synchronized Optional<String> redeem(String code) {
    codes.removeIf(one -> !clock.instant().isBefore(one.expires()));
    return codes.removeIf(one -> equal(one.value(), code)) ? Optional.of(secret) : Optional.empty();
  }

  boolean accepts(String offered) {
    return equal(secret, offered);
  }

  private static boolean equal(String expected, String offered) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), offered.getBytes(StandardCharsets.UTF_8));
  }

  private String randomText() {
    byte[] bytes = new byte[24];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().encodeToString(bytes);
  }
}
