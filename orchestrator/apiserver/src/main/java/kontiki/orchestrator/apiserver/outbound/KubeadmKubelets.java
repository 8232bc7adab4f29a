package kontiki.orchestrator.apiserver.outbound;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.TlsIdentity;

/**
 * How to connect to the kubelets that remain from a migrated kubeadm cluster. They trust only the
 * cluster CA, and by default their serving certificates are self-signed.
 *
 * @param createdBefore the time of the migration; these settings never apply to a newer Node
 * @param caFiles the CAs of their serving certificates; empty to skip the verification
 */
public record KubeadmKubelets(
    Instant createdBefore, Path certificate, Path privateKey, List<Path> caFiles) {
  /** The supervisor of a Kontiki node sets this annotation. */
  private static final String CA_ANNOTATION = "kontiki.io/authorities";

  /** Returns whether a Node predates the migration and does not run Kontiki's kubelet yet. */
  public boolean includes(JsonObject node) {
    String created = node.stringAt("metadata", "creationTimestamp");

    return created != null
        && node.stringAt("metadata", "annotations", CA_ANNOTATION) == null
        && Instant.parse(created).isBefore(createdBefore);
  }

  public TlsIdentity identity() {
    return caFiles.isEmpty()
        ? TlsIdentity.withoutVerification(certificate, privateKey)
        : TlsIdentity.load(certificate, privateKey, caFiles.toArray(Path[]::new));
  }
}
