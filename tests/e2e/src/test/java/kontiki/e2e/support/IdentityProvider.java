package kontiki.e2e.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.e2e.fixture.LocalCommands.words;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;

/** An OIDC issuer on a test host's loopback interface. It runs until the host is powered off. */
public final class IdentityProvider {
  public static final String ISSUER = "https://127.0.0.1:8444";
  public static final String USER = "user@example.org";

  private static final String DIRECTORY = "/var/lib/oidc";

  private final KeyPair signingKey;
  private final KeyPairFiles tls;

  public IdentityProvider(Host host) throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    signingKey = generator.generateKeyPair();
    byte[] signed = ((RSAPublicKey) signingKey.getPublic()).getModulus().toByteArray();
    String modulus = base64Url(Arrays.copyOfRange(signed, 1, signed.length));

    host.run("mkdir", "-p", DIRECTORY + "/.well-known").succeeds();
    host.write(
        DIRECTORY + "/.well-known/openid-configuration",
        """
        {"issuer": "%1$s", "jwks_uri": "%1$s/keys"}
        """
            .formatted(ISSUER));
    host.write(
        DIRECTORY + "/keys",
        """
        {"keys": [{"kty": "RSA", "alg": "RS256", "use": "sig", "kid": "1", "e": "AQAB", "n": "%s"}]}
        """
            .formatted(modulus));
    tls = new KeyPairFiles(host, "/var/lib/oidc-tls").selfSign("issuer", "IP:127.0.0.1");
    String server =
        "env --chdir=" + DIRECTORY + " openssl s_server -quiet -WWW -accept 127.0.0.1:8444";
    var _ =
        new DetachedCommand(
            host, "oidc", words(server, "-cert", tls.certificate(), "-key", tls.key()));
    Poll.within(20, () -> host.run("ss", "-ltn").succeeds(":8444 "));
  }

  public String caFile() {
    return tls.certificate();
  }

  /** Returns an ID token of {@link #USER}, which is valid for an hour. */
  public String idToken(String audience) throws GeneralSecurityException {
    String claims =
        """
        {"iss": "%s", "aud": "%s", "sub": "1", "email": "%s", "email_verified": true, "exp": %d}
        """
            .formatted(ISSUER, audience, USER, Instant.now().getEpochSecond() + 3600);
    String header = "{\"alg\": \"RS256\", \"kid\": \"1\"}";
    String content = base64Url(header.getBytes(UTF_8)) + "." + base64Url(claims.getBytes(UTF_8));
    var signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(signingKey.getPrivate());
    signature.update(content.getBytes(UTF_8));
    return content + "." + base64Url(signature.sign());
  }

  private static String base64Url(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
