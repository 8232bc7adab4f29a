package kontiki.kvstore.server;

import java.util.List;
import kontiki.kvstore.api.pb.Member;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags that identify the member and its cluster, shared by the etcd and restore commands. */
final class MemberOptions {
  @Option(names = "--name", paramLabel = "NAME", description = "The member's name.")
  String name = "default";

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL,...",
      description = "All members of the cluster. Default: only this member.")
  @Nullable String initialCluster;

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      description = "Distinguishes clusters whose members have the same addresses.")
  String token = "etcd-cluster";

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL,...",
      description = "Must be this member's URL in --initial-cluster.")
  @Nullable String advertisePeer;

  /**
   * Returns the initial cluster, which includes this member.
   *
   * @param listenPeer the member's peer URL if none is advertised
   * @param fresh whether this is the first start; afterwards the data directory holds the member's
   *     identity and original URL
   * @throws EtcdMemberStartException if the options conflict
   */
  InitialCluster cluster(String listenPeer, boolean fresh) {
    String advertised = advertisePeer == null ? listenPeer : advertisePeer;
    InitialCluster cluster =
        InitialCluster.parse(
            initialCluster == null
                ? name + "=" + advertised.replace(",", "," + name + "=")
                : initialCluster,
            token);
    Member self = cluster.member(name);
    if (fresh
        && advertisePeer != null
        && !self.getPeerURLsList().containsAll(List.of(advertisePeer.split(",")))) {
      throw new EtcdMemberStartException(
          "--initial-cluster has "
              + String.join(", ", self.getPeerURLsList())
              + " for "
              + name
              + ", but --initial-advertise-peer-urls is "
              + advertisePeer);
    }
    return cluster;
  }
}
