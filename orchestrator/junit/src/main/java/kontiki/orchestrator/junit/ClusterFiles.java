package kontiki.orchestrator.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;

/** The temporary directory of one cluster, with its throwaway certificates and keys. */
record ClusterFiles(Path root) implements AutoCloseable {
  /** Creates an empty directory that only the current user can read. */
  static ClusterFiles create() throws IOException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    return new ClusterFiles(Files.createTempDirectory(parent, "kontiki-junit"));
  }

  /** Uses only P-256 keys, because an RSA key would take longer than the rest together. */
  void issueCertificates() throws IOException {
    Instant now = Instant.now();
    KeyPair caKeys = CertificateAuthority.newKeys();
    CertificateAuthority ca = CertificateAuthority.selfSigned("kubernetes", caKeys, now);
    Files.writeString(caCertificate(), Pem.encode(ca.certificate()));
    Files.writeString(caKey(), Pem.encode(caKeys.getPrivate()));

    List<String> sans = ClusterPlan.of(List.of(), List.of(), List.of()).allApiServerSans();
    LeafCertificateSpec spec =
        new LeafCertificateSpec(
            CertificateSet.API_SERVER,
            "apiserver",
            "kube-apiserver",
            List.of(),
            LeafCertificateSpec.Use.SERVER,
            sans);
    KeyPair servingKeys = CertificateAuthority.newKeys();
    X509Certificate serving =
        ca.issue(spec, servingKeys.getPublic(), CertificateAuthority.LEAF_VALIDITY, now);
    Files.writeString(servingCertificate(), Pem.encode(serving));
    Files.writeString(servingKey(), Pem.encode(servingKeys.getPrivate()));

    KeyPair accountKeys = CertificateAuthority.newKeys();
    Files.writeString(serviceAccountKey(), Pem.encode(accountKeys.getPrivate()));
    Files.writeString(serviceAccountPublicKey(), Pem.encode(accountKeys.getPublic()));
  }

  Path caCertificate() {
    return root.resolve("ca.crt");
  }

  Path caKey() {
    return root.resolve("ca.key");
  }

  Path servingCertificate() {
    return root.resolve("apiserver.crt");
  }

  Path servingKey() {
    return root.resolve("apiserver.key");
  }

  Path serviceAccountKey() {
    return root.resolve("service-account.key");
  }

  Path serviceAccountPublicKey() {
    return root.resolve("service-account.pub");
  }

  /** Writes a kubeconfig to a new file. */
  Path writeKubeconfig(String text) throws IOException {
    return Files.writeString(Files.createTempFile(root, "", ".kubeconfig"), text);
  }

  @Override
  public void close() throws IOException {
    DurableFiles.deleteTree(root);
  }
}
