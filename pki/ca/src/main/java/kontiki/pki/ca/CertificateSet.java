package kontiki.pki.ca;

import java.util.Arrays;
import java.util.Optional;

/**
 * The five certificate sets of a cluster. Each has its own CA, so that a key leaked from one kind
 * of connection gives no access to another.
 */
public enum CertificateSet {
  /** Raft traffic between etcd members. */
  STORE_PEER("store-peer"),
  /**
   * The serving certificates of etcd members, and their clients: API servers and the KV command.
   */
  STORE_CLIENT("store-client"),
  /** API servers, and the control-plane components and users that connect to them. */
  API_SERVER("apiserver"),
  /**
   * Kubelet serving certificates, and the client certificate that API servers present to kubelets.
   */
  API_SERVER_NODE("apiserver-node"),
  /** Traffic between nodes. */
  NODE("node");

  private final String directory;

  CertificateSet(String directory) {
    this.directory = directory;
  }

  /** Returns the set with the given command-line name. */
  static Optional<CertificateSet> named(String name) {
    return Arrays.stream(values()).filter(set -> set.directory.equals(name)).findFirst();
  }

  /** Returns the set's directory under {@code pki/}, which is also its command-line name. */
  public String directory() {
    return directory;
  }
}
