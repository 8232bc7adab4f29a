package kontiki.chaos.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.chaos.fault.PeerProxyNetwork;

/** Runs a cluster's members as processes or containers, connected to each other and to clients. */
public interface MemberRuntime extends AutoCloseable {

  /**
   * The URLs of one member, as passed to etcd's flags.
   *
   * @param advertiseClient reaches the member from this host's loopback
   * @param advertisePeer reaches the member through {@link #network}
   */
  record Urls(
      String listenClient, String advertiseClient, String listenPeer, String advertisePeer) {}

  /**
   * Returns the addresses, besides loopback, that a member's certificates need as SANs. Called for
   * each member before any other method.
   */
  List<String> addresses(String member);

  /** Returns the network that carries all peer traffic. */
  PeerProxyNetwork network();

  /** Returns a command prefix that enters the network namespace where {@link #network} listens. */
  List<String> namespacePrefix();

  /** Sets up the ports and proxies of a member. Called once per member. */
  Urls open(String member) throws IOException;

  /**
   * Creates a member without starting it.
   *
   * @param environment additional environment variables
   * @param log the file to which its output is appended
   */
  ChaosEtcdMember member(
      String name, List<String> command, Map<String, String> environment, Path log)
      throws IOException;

  /** Kills every member and closes the network. */
  @Override
  void close();
}
