package kontiki.kvstore.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.server.EtcdConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;

/** The temporary directory of one store, with its data and its throwaway certificates. */
record JunitEtcdTempDirectory(Path root) implements AutoCloseable {
  static final String MEMBER = "kontiki";

  private static final String CLIENT = "kv";

  /** The client certificate set is also used for peer TLS, because there is only one member. */
  private static final CertificateSet CERTIFICATE_SET = CertificateSet.STORE_CLIENT;

  /** Creates an empty directory. */
  static JunitEtcdTempDirectory create() {
    try {
      return new JunitEtcdTempDirectory(Files.createTempDirectory("kontiki-junit"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory for the store: " + e, e);
    }
  }

  void issueCertificates() {
    ClusterPlan.Member member = new ClusterPlan.Member(MEMBER, List.of());
    ClusterPlan plan = ClusterPlan.of(List.of(member), List.of(), List.of());
    PkiDirectory.create(pkiPath(), plan, EnumSet.of(CERTIFICATE_SET), InstantSource.system());
  }

  private Path pkiPath() {
    return root.resolve("pki");
  }

  private PkiDirectory pki() {
    return PkiDirectory.open(pkiPath());
  }

  Path data() {
    return root.resolve("data");
  }

  Path caCertificate() {
    return pki().caCertificate(CERTIFICATE_SET);
  }

  Path certificate() {
    return pki().certificate(CERTIFICATE_SET, CLIENT);
  }

  Path key() {
    return pki().key(CERTIFICATE_SET, CLIENT);
  }

  /** Returns the member's own certificate, key and CA. */
  EtcdConfig.Certificates serverCertificates() {
    return new EtcdConfig.Certificates(
        pki().certificate(CERTIFICATE_SET, MEMBER),
        pki().key(CERTIFICATE_SET, MEMBER),
        caCertificate());
  }

  @Override
  public void close() {
    try {
      DurableFiles.deleteTree(root);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the store's directory: " + e, e);
    }
  }
}
