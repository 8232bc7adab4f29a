package kontiki.conformance.ports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.KeyRequest;
import kontiki.pki.ca.PkiCommand;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.RequestSigner;
import picocli.CommandLine;

/**
 * Valid and invalid client certificates for each certificate set of a cluster, stored in one
 * directory as {@code SET.KIND.crt} with their keys. All but the misnamed one have a fully
 * privileged subject.
 */
final class TestClientCertificates {
  /** The kinds of valid and invalid certificates. */
  enum Kind {
    RIGHT,
    /** Signed by the set's CA for a subject that the cluster does not know. */
    MISNAMED,
    EXPIRED,
    NOT_YET_VALID,
    REVOKED,
    /** A server certificate presented by a client. */
    SERVERS,
    /** From another cluster whose CA has the same name. */
    ANOTHER_CLUSTERS,
    SELF_SIGNED;

    String of(CertificateSet set) {
      return set.directory() + "." + name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the set of a certificate, given its name. */
  static String setOf(String name) {
    return name.substring(0, name.indexOf('.'));
  }

  static boolean isValid(String name) {
    return name.endsWith("." + Kind.RIGHT.name().toLowerCase(Locale.ROOT));
  }

  private static final Duration DAY = Duration.ofDays(1);

  private final Path directory;
  private final PkiDirectory cluster;

  TestClientCertificates(Path directory, PkiDirectory cluster) {
    this.directory = directory;
    this.cluster = cluster;
  }

  /** Generates all certificates, and revokes those of the revoked kind. */
  void generate() throws IOException {
    Path strange = directory.resolveSibling("another-cluster");
    PkiDirectory other =
        PkiDirectory.create(
            strange, ClusterPlan.of(List.of(), List.of(), List.of()), InstantSource.system());
    Instant now = Instant.now();
    // Revoke first, so that the CRLs have time to propagate.
    for (CertificateSet set : CertificateSet.values()) {
      issue(set, Kind.REVOKED, cluster, now);
      revoke(directory.resolve(Kind.REVOKED.of(set) + ".crt"));
    }
    for (CertificateSet set : CertificateSet.values()) {
      issue(set, Kind.RIGHT, cluster, now);
      issue(set, Kind.MISNAMED, cluster, now);
      issue(set, Kind.EXPIRED, cluster, now.minus(DAY.multipliedBy(3)));
      issue(set, Kind.NOT_YET_VALID, cluster, now.plus(DAY));
      issue(set, Kind.SERVERS, cluster, now);
      issue(set, Kind.ANOTHER_CLUSTERS, other, now);
      copy(other.caCertificate(set), Kind.SELF_SIGNED.of(set) + ".crt");
      copy(other.caKey(set), Kind.SELF_SIGNED.of(set) + ".key");
    }
  }

  private void copy(Path file, String name) throws IOException {
    Files.copy(file, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
  }

  private void issue(CertificateSet set, Kind kind, PkiDirectory by, Instant from)
      throws IOException {
    boolean known = kind != Kind.MISNAMED;
    KeyRequest made =
        KeyRequest.of(
            known ? user(set) : "nobody",
            known ? "system:masters" : "nobodies",
            List.of("localhost"));
    List<String> usages =
        List.of("digital signature", kind == Kind.SERVERS ? "server auth" : "client auth");
    String certificate =
        new RequestSigner(by.caCertificate(set), by.caKey(set))
            .sign(CertificateRequest.parse(made.pem()), usages, DAY, from);
    // Only the PKI directory can write the key.
    PkiDirectory drawer = PkiDirectory.empty(directory.resolveSibling("drawer"));
    drawer.install(set, kind.of(set), certificate, made);
    copy(drawer.certificate(set, kind.of(set)), kind.of(set) + ".crt");
    copy(drawer.key(set, kind.of(set)), kind.of(set) + ".key");
  }

  /** Returns the user name that a set's servers accept, if they check names. */
  private static String user(CertificateSet set) {
    return switch (set) {
      case STORE_PEER, NODE -> "localhost";
      case STORE_CLIENT -> "root";
      case API_SERVER -> "kubernetes-admin";
      case API_SERVER_NODE -> "kube-apiserver-kubelet-client";
    };
  }

  private void revoke(Path certificate) {
    int code =
        new CommandLine(new PkiCommand())
            .execute("revoke", certificate.toString(), "--dir", cluster.root().toString());
    if (code != 0) {
      throw new AssertionError("cannot revoke " + certificate);
    }
  }
}
