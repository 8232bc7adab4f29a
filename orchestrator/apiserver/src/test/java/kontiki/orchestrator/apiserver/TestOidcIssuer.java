package kontiki.orchestrator.apiserver;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsServer;

/** A minimal OpenID Connect issuer on loopback that uses the API server's certificate. */
final class TestOidcIssuer implements AutoCloseable {
  private static final int VALID_SECONDS = 600;

  private final TlsServer server;
  private volatile RSAKey signing;

  TestOidcIssuer(PkiDirectory pki) throws IOException, JOSEException {
    signing = generateKey("first");
    server =
        TestBackendServer.with(pki)
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .http(this::serve)
            .start();
  }

  static RSAKey generateKey(String id) throws JOSEException {
    return new RSAKeyGenerator(2048).keyID(id).generate();
  }

  private void serve(HttpExchange exchange) {
    JsonObject response =
        exchange.path().equals("/realm/.well-known/openid-configuration")
            ? JsonObject.of("issuer", url(), "jwks_uri", url() + "/keys")
            : Json.parseObject(new JWKSet(signing).toString(true));
    exchange.respond(200, Headers.of("content-type", "application/json"), Json.write(response));
  }

  String url() {
    return "https://127.0.0.1:" + server.addresses().getFirst().getPort() + "/realm";
  }

  /** Switches to a new signing key. */
  void rotate() throws JOSEException {
    signing = generateKey("second");
  }

  /** Returns the claims of a valid token for the API server, except for the subject. */
  JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(url())
        .audience("kubernetes")
        .expirationTime(Date.from(Instant.now().plusSeconds(VALID_SECONDS)));
  }

  String sign(JWTClaimsSet claims) throws JOSEException {
    return sign(signing, claims);
  }

  static String sign(RSAKey key, JWTClaimsSet claims) throws JOSEException {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), claims);
    token.sign(new RSASSASigner(key));
    return token.serialize();
  }

  @Override
  public void close() {
    server.close();
  }
}
