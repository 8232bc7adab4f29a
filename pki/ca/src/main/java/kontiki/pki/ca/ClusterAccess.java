package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.base.Internal;

/**
 * The Kubernetes cluster to which a PKI directory belongs, for commands that give access or take it
 * away.
 */
@Internal
public interface ClusterAccess {
  /** For directories that belong to no cluster. */
  ClusterAccess NONE = new ClusterAccess() {};

  /**
   * A role in one namespace.
   *
   * @param kind {@code Role} or {@code ClusterRole}
   */
  record Grant(String namespace, String kind, String role) {}

  /**
   * Returns the PKI directory of a named cluster.
   *
   * @throws IOException if this host has no cluster with the name
   */
  default Path pkiDirectory(String clusterName) throws IOException {
    throw new IOException("this program cannot find the cluster " + clusterName + ": use --dir");
  }

  /** Returns the URL at which users reach the API server; empty if there is no cluster. */
  default Optional<String> server(PkiDirectory directory) throws IOException {
    return Optional.empty();
  }

  /**
   * Returns the certificates of a set that the cluster's control planes have issued.
   *
   * @throws IOException if the cluster cannot be reached
   */
  default List<IssuedCertificate> issued(PkiDirectory directory, CertificateSet set)
      throws IOException {
    return List.of();
  }

  /**
   * Waits until the cluster's components on all hosts enforce the set's CRL.
   *
   * @param byName whether {@link #issued} must also be complete afterwards
   * @throws IOException if that is not certain; the message names the hosts
   */
  default void awaitRevocation(PkiDirectory directory, CertificateSet set, boolean byName)
      throws IOException, InterruptedException {}

  /**
   * Creates a RoleBinding for the user, unless it exists, and returns its name.
   *
   * @throws IOException if the namespace or the role is missing, or the cluster cannot be reached;
   *     the message says what to do
   */
  default String bind(PkiDirectory directory, String user, Grant grant) throws IOException {
    throw new IOException(
        "cannot grant a role, because "
            + directory.root()
            + " does not belong to a control plane: check --dir, or use 'kontiki ctl create"
            + " rolebinding'");
  }
}
