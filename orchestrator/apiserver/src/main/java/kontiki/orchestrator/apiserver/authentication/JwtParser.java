package kontiki.orchestrator.apiserver.authentication;

import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;

/** Parses bearer tokens as signed JWTs, without verifying them. */
final class JwtParser {
  private JwtParser() {}

  static SignedJWT parse(String token) throws ParseException {
    try {
      return SignedJWT.parse(token);
    } catch (RuntimeException e) {
      // Nimbus throws unchecked exceptions for some malformed headers, such as JSON null.
      throw new ParseException("malformed JWT: " + e, 0);
    }
  }
}
