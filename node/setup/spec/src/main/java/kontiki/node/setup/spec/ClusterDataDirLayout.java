package kontiki.node.setup.spec;

import java.nio.file.Path;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.runtime.VolumeLocation;

/** The paths of a cluster's files within its data directory. */
public record ClusterDataDirLayout(Path root) {

  /** A copy of the default cluster's spec. It is removed with the cluster, or by a reboot. */
  public static final Path ACTIVE_SPEC = Path.of("/run/kontiki/cluster.json");

  /** Locked by a command that starts or stops a cluster on this host. */
  public static final Path HOST_LOCK = Path.of("/run/kontiki/lock");

  public static final Path DEFAULT_ROOT = Path.of("/var/lib/kontiki");

  /** containerd accepts 104 bytes, and also listens on the same path with ".ttrpc". */
  private static final int RUNTIME_SOCKET_LIMIT = 98;

  public Path spec() {
    return root.resolve("cluster.json");
  }

  /** The name of the spec while the directory is being deleted. */
  public Path removedSpec() {
    return root.resolve("cluster.json.removed");
  }

  /** Returns the files that a command can leave if it is interrupted before it writes the spec. */
  public List<Path> filesBeforeSpec() {
    return List.of(
        ProgressMarker.SETUP.file(this),
        ProgressMarker.JOIN.file(this),
        DurableFiles.temporary(spec()));
  }

  /** Returns the list of the directories that the cluster has added to the host. */
  public Path createdDirectories() {
    return root.resolve("created-directories");
  }

  public Path pki() {
    return root.resolve("pki");
  }

  public Path adminKubeconfig() {
    return root.resolve("admin.kubeconfig");
  }

  /** Returns the kubeconfig of a component, such as {@code scheduler} or {@code kn1-kubelet}. */
  public Path kubeconfig(String name) {
    return root.resolve("kubeconfig").resolve(name + ".kubeconfig");
  }

  /** Returns the file that lists the last known API servers. */
  public Path servers() {
    return root.resolve("kubeconfig").resolve("servers");
  }

  /** Returns the file that exists once {@code reset} has found no other etcd member. */
  public Path lastMemberMarker() {
    return root.resolve("last-member");
  }

  /** Returns the file from which {@code kontiki kv} reads a named cluster's etcd endpoint. */
  public Path etcdEndpoint() {
    return root.resolve("etcd-endpoint");
  }

  public Path store(String member) {
    return stores().resolve(member);
  }

  /** Returns the directory that has the data directories of this host's members. */
  public Path stores() {
    return root.resolve("store");
  }

  /** Returns the directory of the API server's event archive. */
  public Path eventArchive() {
    return root.resolve("events");
  }

  /** Returns the directory of the local snapshots, and of the working files of backups. */
  public Path backups() {
    return root.resolve("backups");
  }

  /** Returns the file that exists while a restore has not finished. */
  public Path restoreMarker() {
    return root.resolve("restore-in-progress");
  }

  public Path node(String name) {
    return root.resolve("nodes").resolve(name);
  }

  /** Returns the file that has the earlier number of nodes while {@code up} removes some. */
  public Path nodeRemoval() {
    return root.resolve("node-removal");
  }

  /** Returns the directory of user settings for this host's nodes. It may predate the cluster. */
  public Path nodeSettings() {
    return root.resolve("node-settings");
  }

  public Path kubeletDirectory(String node) {
    return node(node).resolve("kubelet");
  }

  /**
   * Returns the directory in which a node's kubelet keeps local PVs. That is {@code
   * nodes/NODE/volumes}, unless the kubelet has not moved them there yet.
   */
  public Path volumes(String node) {
    return new VolumeLocation(kubeletDirectory(node)).current();
  }

  public Path runtimeDirectory(String node) {
    return node(node).resolve("containerd");
  }

  /** Returns containerd's directory of registry settings, with one subdirectory per host. */
  public Path registryHosts(String node) {
    return node(node).resolve("certs.d");
  }

  /** Only a host with a single node can have a name that makes the usual path too long. */
  public Path runtimeSocket(String node) {
    Path usual = node(node).resolve("containerd.sock");
    return usual.toString().length() <= RUNTIME_SOCKET_LIMIT
        ? usual
        : run().resolve("containerd.sock");
  }

  /** Returns the streaming server's certificate, bundled with a CA that has signed nothing else. */
  public Path runtimeCertificate(String node) {
    return node(node).resolve("streams.crt");
  }

  public Path runtimeKey(String node) {
    return node(node).resolve("streams.key");
  }

  public Path cniConfiguration(String node) {
    return node(node).resolve("cni");
  }

  public Path cniData(String node) {
    return node(node).resolve("ipam");
  }

  public Path images() {
    return root.resolve("images");
  }

  public Path logs() {
    return root.resolve("log");
  }

  /** Returns a component's log file. The component name may contain a slash. */
  public Path log(String component) {
    return logs().resolve(component.replace('/', '-') + ".log");
  }

  /** Returns the optional file that replaces the host's resolv.conf for the nodes of {@code up}. */
  public Path userResolvConf() {
    return root.resolve("resolv.conf");
  }

  public Path run() {
    return root.resolve("run");
  }

  /** Returns the resolv.conf that the nodes of {@code up} use. */
  public Path nodeResolvConf() {
    return run().resolve("resolv.conf");
  }

  public Path state() {
    return run().resolve("state.json");
  }

  public Path lock() {
    return run().resolve("supervisor.lock");
  }

  /** Returns the components' temporary directory, where libraries unpack native code. */
  public Path temporary() {
    return run().resolve("tmp");
  }
}
