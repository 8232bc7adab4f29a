package kontiki.kvstore.server.auth;

import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.TreeMap;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.AuthState;
import kontiki.kvstore.mvcc.Identity;
import kontiki.kvstore.mvcc.RefusedException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Issues and verifies JWTs (RFC 7519). Any member with the public key can verify them, and they
 * survive restarts. A token holds the user name, the auth revision at which it was issued, and its
 * expiry. Thread-safe.
 */
public final class JwtTokenProvider implements TokenProvider {
  /** Longer tokens cannot have been issued by this store. */
  static final int MAX_CHARACTERS = 8 << 10;

  private static final JsonFactory JSON = new JsonFactory();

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
    if (settings.signingKey() == null) {
      throw new RefusedException(EtcdError.VERIFY_ONLY);
    }
    long expiry = clock.instant().plus(settings.ttl()).getEpochSecond();
    String signed =
        encodePart("{\"alg\":\"" + settings.method() + "\",\"typ\":\"JWT\"}")
            + "."
            + encodePart(claims(user, authRevision, expiry));
    try {
      byte[] signature =
          settings.method().sign(settings.signingKey(), signed.getBytes(StandardCharsets.US_ASCII));
      return signed + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("failed to sign the token", e);
    }
  }

  @Override
  public @Nullable Identity verify(String token, AuthState auth) {
    String[] parts = token.split("\\.", -1);
    if (parts.length != 3 || token.length() > MAX_CHARACTERS) {
      return null;
    }
    try {
      Base64.Decoder base64 = Base64.getUrlDecoder();
      TreeMap<String, Object> header = parseObject(base64.decode(parts[0]));
      byte[] signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
      // Always use the configured algorithm, never the one that the token specifies.
      if (!settings.method().name().equals(header.get("alg"))
          || !settings
              .method()
              .verify(settings.verificationKey(), signed, base64.decode(parts[2]))) {
        return null;
      }
      return identity(parseObject(base64.decode(parts[1])));
    } catch (IllegalArgumentException | JacksonException | GeneralSecurityException e) {
      return null;
    }
  }

  private @Nullable Identity identity(TreeMap<String, Object> claims) {
    double now = clock.millis() / 1000.0;
    boolean notYetValid = claims.get("nbf") instanceof Double notBefore && now < notBefore;
    boolean expired = claims.get("exp") instanceof Double expiry && now >= expiry;
    if (!notYetValid
        && !expired
        && claims.get("username") instanceof String user
        && claims.get("revision") instanceof Double revision) {
      return new Identity(user, revision.longValue());
    }
    return null;
  }

  /** Returns the string and number properties of a JSON object, skipping all others. */
  private static TreeMap<String, Object> parseObject(byte[] json) {
    TreeMap<String, Object> properties = new TreeMap<>();
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("not a JSON object");
      }
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        JsonToken value = parser.nextToken();
        if (value == JsonToken.VALUE_STRING) {
          properties.put(name, parser.getString());
        } else if (value.isNumeric()) {
          properties.put(name, parser.getDoubleValue());
        } else {
          parser.skipChildren();
        }
      }
    }
    return properties;
  }

  private static String claims(String user, long authRevision, long expiry) {
    var text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      json.writeNumberProperty("exp", expiry);
      json.writeNumberProperty("revision", authRevision);
      json.writeStringProperty("username", user);
      json.writeEndObject();
    }
    return text.toString();
  }

  private static String encodePart(String json) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }
}
