package kontiki.e2e.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;

import java.util.Base64;
import java.util.List;
import kontiki.e2e.fixture.Host;

/** The files PREFIX.crt and PREFIX.key on a host. */
public record KeyPairFiles(Host host, String prefix) {
  private static final String NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";

  public String certificate() {
    return prefix + ".crt";
  }

  public String key() {
    return prefix + ".key";
  }

  /** Writes a new key and a self-signed certificate, with a SAN such as DNS:example.org. */
  public KeyPairFiles selfSign(String commonName, String san) {
    List<String> command =
        words("openssl req -x509 -days 2 " + NEW_KEY, "-subj", "/CN=" + commonName);
    host.run(
            concat(
                command,
                "-addext",
                "subjectAltName=" + san,
                "-keyout",
                key(),
                "-out",
                certificate()))
        .succeeds();
    return this;
  }

  /** Writes a new key, and returns a CSR for it in Base64. */
  public String newRequest(String subject) {
    return base64(
        host.run(words("openssl req -new " + NEW_KEY, "-subj", subject, "-keyout", key()))
            .output());
  }

  /** Returns the certificate as the field caBundle takes it. */
  public String caBundle() {
    return base64(host.read(certificate()));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
