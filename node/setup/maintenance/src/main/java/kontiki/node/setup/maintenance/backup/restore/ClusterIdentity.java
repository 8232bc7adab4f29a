package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;

/** Checks whether a backup is of the cluster that a host belongs to. Stateless. */
final class ClusterIdentity {
  private static final String SIGNING_PUBLIC_KEY = "sa.pub";

  private ClusterIdentity() {}

  /**
   * All control planes of a cluster have the same key for signing tokens, which is never rotated. A
   * worker has only the CA's certificate. A host that has lost both contradicts no backup.
   */
  static boolean matches(ClusterBackup.Content backup, ClusterDataDirLayout host)
      throws IOException {
    if (!Files.isDirectory(host.pki())) {
      return true;
    }
    PkiDirectory pki = PkiDirectory.open(host.pki());
    byte[] signingKey = PrivateFiles.read(pki.serviceAccountPublicKey());
    if (signingKey.length > 0) {
      return Arrays.equals(signingKey, backup.caFiles().get(SIGNING_PUBLIC_KEY));
    }
    Path file = pki.caCertificate(CertificateSet.API_SERVER);
    if (Files.notExists(file)) {
      return true;
    }
    String trusted =
        ControlPlaneCertBundle.textsOf(CertificateSet.API_SERVER, backup.caFiles())
            .getOrDefault(String.valueOf(file.getFileName()), "");
    return !Collections.disjoint(Pem.certificates(file), Pem.certificates(trusted, "the backup"));
  }

  /** Returns whether a control plane has all its CAs and keys, and can read the CAs. */
  static boolean isIntact(ClusterDataDirLayout host) {
    try {
      PkiDirectory pki = PkiDirectory.open(host.pki());
      var _ = ControlPlaneCertBundle.read(pki);
      var _ = Pem.privateKey(pki.serviceAccountKey());
      for (CertificateSet set : CertificateSet.values()) {
        var _ = Pem.certificates(pki.caCertificate(set));
      }
      return true;
    } catch (IOException | PkiException damaged) {
      return false;
    }
  }
}
