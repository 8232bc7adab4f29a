package kontiki.node.gateway.password;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.Sha256;
import org.apache.commons.codec.digest.Crypt;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.Md5Crypt;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** The hash of one password in an htpasswd file. Its cost is bounded. Immutable. */
public final class HtpasswdHash {
  public static final int MAX_BCRYPT_COST = 12;
  public static final int MAX_SHA_ROUNDS = 100_000;

  /** The cost of the MD5 and SHA forms grows with the password, so longer ones never match. */
  public static final int MAX_PASSWORD_BYTES = 256;

  private static final int MIN_BCRYPT_COST = 4;
  private static final int MIN_SHA_ROUNDS = 1_000;
  private static final int DEFAULT_SHA_ROUNDS = 5_000;
  private static final int SHA1_BYTES = 20;
  private static final String PLAIN = "{PLAIN}";
  private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");
  private static final Pattern MD5 =
      Pattern.compile("(\\$(?:1|apr1)\\$)[./A-Za-z0-9]{1,8}\\$.{22}");
  private static final Pattern SHA2 =
      Pattern.compile("\\$[56]\\$(?:rounds=(\\d{1,9})\\$)?[./A-Za-z0-9]{1,16}\\$(?:.{43}|.{86})");
  private static final Pattern SHA1 =
      Pattern.compile(
          "\\{S?SHA}((?:[A-Za-z0-9+/]{4}){6,30}[A-Za-z0-9+/]{2}(?:[A-Za-z0-9+/]{2}|[A-Za-z0-9+/]=|==))");
  private static final Pattern DES = Pattern.compile("[./A-Za-z0-9]{13}");

  private final String text;
  private final Predicate<byte[]> check;

  private HtpasswdHash(String text, Predicate<byte[]> check) {
    this.text = text;
    this.check = check;
  }

  /** Parses a hash. Returns empty if the format is unknown or the cost is above the limit. */
  public static Optional<HtpasswdHash> parse(String text) {
    return bcrypt(text)
        .or(() -> md5(text))
        .or(() -> sha2(text))
        .or(() -> sha1(text))
        .or(() -> des(text))
        .or(() -> plain(text))
        .map(check -> new HtpasswdHash(text, check));
  }

  /** Can take a few hundred milliseconds: never call it on an event loop. */
  public boolean matches(byte[] password) {
    return password.length <= MAX_PASSWORD_BYTES && check.test(password);
  }

  /** Returns a digest of this hash and a password, under which a successful check can be cached. */
  public String cacheKey(byte[] password) {
    return Sha256.hex(text + "\n" + new String(password, ISO_8859_1));
  }

  private static Optional<Matcher> match(Pattern pattern, String text) {
    return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
  }

  /** The function gets a copy, because Commons Codec overwrites the password with zeros. */
  private static Predicate<byte[]> hashesTo(String expected, Function<byte[], String> hash) {
    return password ->
        MessageDigest.isEqual(
            hash.apply(password.clone()).getBytes(ISO_8859_1), expected.getBytes(ISO_8859_1));
  }

  private static Optional<Predicate<byte[]>> bcrypt(String text) {
    return match(BCRYPT, text)
        .map(parts -> Integer.parseInt(parts.group(1)))
        .filter(cost -> cost >= MIN_BCRYPT_COST && cost <= MAX_BCRYPT_COST)
        .map(cost -> password -> OpenBSDBCrypt.checkPassword(text, password));
  }

  private static Optional<Predicate<byte[]>> md5(String text) {
    return match(MD5, text)
        .map(parts -> parts.group(1))
        .map(prefix -> hashesTo(text, password -> Md5Crypt.md5Crypt(password, text, prefix)));
  }

  private static Optional<Predicate<byte[]>> sha2(String text) {
    return match(SHA2, text)
        .map(
            parts -> parts.group(1) == null ? DEFAULT_SHA_ROUNDS : Integer.parseInt(parts.group(1)))
        .filter(rounds -> rounds >= MIN_SHA_ROUNDS && rounds <= MAX_SHA_ROUNDS)
        .map(_ -> hashesTo(text, password -> Crypt.crypt(password, text)));
  }

  private static Optional<Predicate<byte[]>> sha1(String text) {
    return match(SHA1, text)
        .map(parts -> Base64.getDecoder().decode(parts.group(1)))
        .filter(bytes -> bytes.length >= SHA1_BYTES)
        .map(bytes ->
            password -> {
              MessageDigest digest = DigestUtils.getSha1Digest();
              digest.update(password);
              digest.update(bytes, SHA1_BYTES, bytes.length - SHA1_BYTES);
              return MessageDigest.isEqual(digest.digest(), Arrays.copyOf(bytes, SHA1_BYTES));
            });
  }

  private static Optional<Predicate<byte[]>> des(String text) {
    return match(DES, text).map(_ -> hashesTo(text, password -> Crypt.crypt(password, text)));
  }

  private static Optional<Predicate<byte[]>> plain(String text) {
    return text.startsWith(PLAIN)
        ? Optional.of(
            hashesTo(text.substring(PLAIN.length()), password -> new String(password, ISO_8859_1)))
        : Optional.empty();
  }
}
