package kontiki.pki.ca;

import java.nio.file.Path;

/**
 * Where the files of a cluster's certificate sets are: {@code SET/ca.crt, ca.key, NAME.crt,
 * NAME.key} for each {@link CertificateSet}, and {@code service-account.key, .pub}. It never
 * accesses the disk. Immutable.
 */
public class PkiLayout {
  /**
   * The certificate in the node set that control-plane components use to serve and call health
   * endpoints. No key of that set can impersonate an API server.
   */
  public static final String HEALTH = "health";

  /** The name of a certificate that only a cluster migrated from kubeadm has. */
  public static final String KUBEADM_KUBELET_CLIENT = "kubeadm-kubelet-client";

  private final Path root;

  PkiLayout(Path root) {
    this.root = root;
  }

  public Path root() {
    return root;
  }

  /** Returns the path of the set's CA bundle. */
  public Path caCertificate(CertificateSet set) {
    return root.resolve(set.directory()).resolve("ca.crt");
  }

  public Path caKey(CertificateSet set) {
    return root.resolve(set.directory()).resolve("ca.key");
  }

  public Path certificate(CertificateSet set, String name) {
    return root.resolve(set.directory()).resolve(name + ".crt");
  }

  public Path key(CertificateSet set, String name) {
    return root.resolve(set.directory()).resolve(name + ".key");
  }

  /** Returns the path of the RSA key (RS256) that signs service-account tokens. */
  public Path serviceAccountKey() {
    return serviceAccountKey(root);
  }

  /** Returns the path of that key in a directory, without accessing the disk. */
  public static Path serviceAccountKey(Path root) {
    return root.resolve("service-account.key");
  }

  public Path serviceAccountPublicKey() {
    return root.resolve("service-account.pub");
  }
}
