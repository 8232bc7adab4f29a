package kontiki.pki.transport;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Further restrictions on peers whose certificates are signed by a trusted CA.
 *
 * @param revocations a file of CRLs (RFC 5280), PEM or DER; reloaded like the identity's other
 *     files
 * @param commonNames the allowed common names, compared exactly; empty allows any
 * @param hostnames the peer's certificate must be valid for one of these; empty allows any
 */
public record Admission(
    Optional<Path> revocations, List<String> commonNames, List<String> hostnames) {
  /** Admits every peer that a trusted CA has signed. */
  public static final Admission EVERYBODY = new Admission(Optional.empty(), List.of(), List.of());
}
