package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Keeps the members from before a restore apart from the restored datastore. That datastore has a
 * new etcd cluster ID, so it exchanges no entries with them. These checks keep them from serving
 * their old data next to it. Stateless.
 */
public final class OtherMembers {
  private static final int CONNECT_TIMEOUT_MILLIS = 3000;

  private OtherMembers() {}

  /** Returns the addresses of the other control planes that a host last knew. */
  static List<String> addresses(ClusterSpec host) throws IOException {
    return !host.network().isHostNode()
        ? List.of()
        : SavedApiServerAddresses.read(host).stream()
            .map(SavedApiServerAddresses::host)
            .filter(address -> !address.equals(host.network().address()))
            .toList();
  }

  /** Throws if a member listens at one of these addresses. */
  static void requireStopped(List<String> addresses) throws IOException {
    List<String> running = addresses.parallelStream().filter(OtherMembers::listens).toList();
    if (!running.isEmpty()) {
      throw new IOException(
          ("the control plane at %s is running, and would go on with the old data, so nothing was"
                  + " changed. To restore the cluster, first run '%s down --keep-data' there. To"
                  + " restore only this host, use --node")
              .formatted(String.join(" and ", running), ProgramName.NAME));
    }
  }

  private static boolean listens(String address) {
    int port = URI.create(EtcdMembership.peerUrl(address)).getPort();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException notListening) {
      return false;
    }
  }

  /**
   * Throws if the cluster was restored on another control plane, and this one has not rejoined it.
   * A restored host forgets the other control planes, so it never takes an old one for the newer.
   *
   * @param clusterId the etcd cluster ID in the host's datastore
   */
  public static void requireNotReplaced(ClusterSpec host, long clusterId) throws IOException {
    PkiDirectory pki = PkiDirectory.empty(host.layout().pki());
    if (Files.notExists(pki.certificate(CertificateSet.STORE_CLIENT, "kv"))) {
      return;
    }
    Optional<String> restored =
        addresses(host).parallelStream()
            .filter(address ->
                EtcdMembership.clusterId(EtcdMembership.clientUrl(address), pki).orElse(clusterId)
                    != clusterId)
            .findAny();
    if (restored.isPresent()) {
      throw new IOException(
          ("the cluster was restored at %s, and this host has the datastore from before: run '%s"
                  + " backup restore --node %s', which keeps its volumes")
              .formatted(restored.get(), ProgramName.NAME, host.network().node()));
    }
  }
}
