package kontiki.pki.ca;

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
  /** Kubelet serving certificates, and the API servers' client certificate for kubelets. */
  API_SERVER_NODE("apiserver-node"),
  /** Traffic between nodes. */
  NODE("node");

  private final String directory;

  CertificateSet(String directory) {
    this.directory = directory;
  }

  /** Returns the set's directory under {@code pki/}, which is also its command-line name. */
  public String directory() {
    return directory;
  }
}
