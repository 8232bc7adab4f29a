package kontiki.orchestrator.client;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.tls.ForeignCertificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The server address and credentials of one kubeconfig context.
 *
 * @param server the HTTPS URL of the API server, without a trailing slash
 * @param authority the CA certificates that verify the server
 * @param certificate the client certificate; null with token authentication
 * @param key the client's private key; null with token authentication
 * @param token a bearer token, or null
 * @param tokenFile a file with the token, which may be rotated; takes precedence over token
 * @param namespace the context's default namespace
 */
public record Connection(
    URI server,
    PemSource authority,
    @Nullable PemSource certificate,
    @Nullable PemSource key,
    @Nullable String token,
    @Nullable Path tokenFile,
    String namespace) {

  /**
   * Returns the client's TLS credentials and trusted CAs. Certificate files are reloaded when they
   * change.
   *
   * @throws IOException if a file cannot be read
   * @throws kontiki.pki.ca.PkiException if a file has invalid contents
   */
  public TlsIdentity identity() throws IOException {
    if (authority instanceof PemSource.File caFile && !hasNamelessCa()) {
      if (certificate == null || key == null) {
        return TlsIdentity.trusting(caFile.path());
      }
      if (certificate instanceof PemSource.File chain && key instanceof PemSource.File keyFile) {
        return TlsIdentity.load(chain.path(), keyFile.path(), caFile.path());
      }
    }
    return TlsIdentity.ofPem(
        certificate == null ? null : certificate.pem(),
        key == null ? null : key.pem(),
        authority.pem());
  }

  /** Such a bundle is not Kontiki's, so it has no CRLs and need not be reloaded. */
  private boolean hasNamelessCa() throws IOException {
    return authority instanceof PemSource.File file
        && Files.isRegularFile(file.path())
        && Pem.foreignCertificates(authority.pem(), file.path().toString()).stream()
            .anyMatch(ForeignCertificates::isNameless);
  }

  /** Returns the current bearer token, or null if there is none. */
  public @Nullable String bearer() throws IOException {
    String bearer = tokenFile == null ? token : TextFiles.read(tokenFile).strip();
    if (bearer != null && bearer.chars().anyMatch(c -> c < ' ' || c > '~')) {
      // The HTTP client would reject it too, but would leak the token in its error message.
      throw new IOException(
          "the bearer token has a line break or another character that is not printable ASCII");
    }
    return bearer;
  }

  @Override
  public String toString() {
    return "Connection[server=" + server + ", namespace=" + namespace + "]";
  }
}
