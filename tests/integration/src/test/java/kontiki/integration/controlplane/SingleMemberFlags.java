package kontiki.integration.controlplane;

import java.nio.file.Path;
import java.util.List;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** The flags that start a single etcd member on free loopback ports. */
final class SingleMemberFlags {
  static final String NAME = "m1";

  private static final String ANY_PORT = "https://127.0.0.1:0";

  private SingleMemberFlags() {}

  /**
   * Returns the command line for {@link ComponentProcess#start}.
   *
   * @param pki a directory with certificates for the member {@link #NAME}
   */
  static List<String> flags(Path data, PkiDirectory pki) {
    return flags(data, pki, ANY_PORT);
  }

  /** Returns the same with a peer URL that only identifies the member; nothing listens on it. */
  static List<String> flags(Path data, PkiDirectory pki, String peerUrl) {
    return List.of(
        "etcd",
        "--name=" + NAME,
        "--data-dir=" + data,
        "--listen-client-urls=" + ANY_PORT,
        "--advertise-client-urls=" + ANY_PORT,
        "--listen-peer-urls=" + ANY_PORT,
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=" + NAME + "=" + peerUrl,
        "--cert-file=" + pki.certificate(CertificateSet.STORE_CLIENT, NAME),
        "--key-file=" + pki.key(CertificateSet.STORE_CLIENT, NAME),
        "--trusted-ca-file=" + pki.caCertificate(CertificateSet.STORE_CLIENT),
        "--peer-cert-file=" + pki.certificate(CertificateSet.STORE_PEER, NAME),
        "--peer-key-file=" + pki.key(CertificateSet.STORE_PEER, NAME),
        "--peer-trusted-ca-file=" + pki.caCertificate(CertificateSet.STORE_PEER));
  }
}
