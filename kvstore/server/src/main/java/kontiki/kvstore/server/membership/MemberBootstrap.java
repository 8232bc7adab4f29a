package kontiki.kvstore.server.membership;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.base.time.Deadline;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.InitialCluster;
import kontiki.kvstore.server.raft.BootstrapPeerClient;
import kontiki.kvstore.server.raft.EmptyMemberJoinCheck;
import kontiki.kvstore.server.raft.MembershipStatus;
import kontiki.kvstore.server.raft.RaftGroupIds;
import kontiki.kvstore.server.raft.storage.MemberDbDirectories;

/**
 * Determines a member's identity before it starts, from its data directory, its flags or the
 * cluster it joins. Rejects a member that has lost its data directory, because it has also lost its
 * votes.
 */
public final class MemberBootstrap {
  /** Identity file of a member that joined a running cluster. */
  private static final String JOINED = "joined";

  /** Identity file of an initial member. */
  private static final String FOUNDED = "founded";

  /** Identity file of a member migrated from etcd. */
  private static final String TAKEN_OVER = "taken-over";

  /** Identity file of a member that has forced a new cluster. */
  private static final String FORCED = "forced";

  /** As in etcd, a joining member waits this long for each peer. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

  /** Timeout for peers that accept connections. Peers not yet running are not waited for. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

  /** How long to wait for the responding peer to learn of a member that was just added. */
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(2);

  private final BootstrapPeerClient peers;
  private final Path directory;
  private final MemberIdentity configured;

  /**
   * @param directory the member directory inside the data directory
   * @param configured the identity derived from the flags
   */
  public MemberBootstrap(BootstrapPeerClient peers, Path directory, MemberIdentity configured) {
    this.peers = peers;
    this.directory = directory;
    this.configured = configured;
  }

  /**
   * @param existing whether the cluster is already running
   * @param force whether the member is about to force a new cluster, perhaps on another host
   * @throws EtcdMemberStartException if this member cannot join; the message says why and what to
   *     do
   */
  public MemberIdentity identify(boolean existing, boolean force) throws IOException {
    for (String name : List.of(FORCED, TAKEN_OVER, JOINED, FOUNDED)) {
      Path file = directory.resolve(name);
      if (Files.exists(file)) {
        MemberIdentity stored = storedIdentity(Files.readAllBytes(file), name.equals(JOINED));
        boolean overridesFlags = force || name.equals(FORCED) || name.equals(TAKEN_OVER);
        return overridesFlags || matchesFlags(stored) ? renamed(stored) : configured;
      }
    }
    if (existing && !MemberDbDirectories.exist(directory)) {
      return join();
    }
    boolean fresh = !Files.exists(directory);
    if (fresh && configured.members().size() > 1) {
      rejectIfAlreadyStarted();
    }
    return configured;
  }

  /**
   * If no peer responds, the member may start, but stays out of Raft until a peer confirms that it
   * is new.
   */
  private void rejectIfAlreadyStarted() throws IOException {
    Optional<ByteBuffer> response =
        peers.fetchMembershipStatus(
            configured.clusterId(), configured.self().getID(), otherPeerUrls(), STATUS_TIMEOUT);
    if (response.isPresent()) {
      rejectIfAlreadyStarted(MembershipStatus.decode(response.get()), configured.self());
    } else {
      EmptyMemberJoinCheck.markUnconfirmed(directory);
    }
  }

  /**
   * Stores the identity of an initial member. As in etcd, it overrides the flags from then on,
   * because the addresses of all members may change.
   */
  public void persist(MemberIdentity identity) throws IOException {
    Path founded = directory.resolve(FOUNDED);
    if (!identity.joined() && !Files.exists(founded)) {
      write(founded, encode(identity.clusterId(), identity.self().getID(), identity.members()));
    }
  }

  /** Returns whether the member directory has an identity, from this store or from etcd. */
  public static boolean hasIdentity(Path directory) {
    return Stream.of(FOUNDED, JOINED, TAKEN_OVER, "wal")
        .anyMatch(name -> Files.exists(directory.resolve(name)));
  }

  /** Stores the identity of a member migrated from etcd. As in etcd, it overrides the flags. */
  public static void takeOver(Path directory, long clusterId, long memberId, List<Member> members)
      throws IOException {
    write(directory.resolve(TAKEN_OVER), encode(clusterId, memberId, members));
  }

  /** Stores the identity of the only member of a forced cluster. It overrides the flags. */
  static void storeForced(Path directory, MemberIdentity identity) throws IOException {
    write(
        directory.resolve(FORCED),
        encode(identity.clusterId(), identity.self().getID(), identity.members()));
  }

  /** Returns the error message for a member that was removed from the cluster. */
  static String removedMessage(Member member) {
    return "member "
        + Long.toHexString(member.getID())
        + " ("
        + member.getName()
        + ") was removed from the cluster permanently: delete its data directory; to add this host"
        + " again, run: kontiki kv member add NAME --peer-urls "
        + String.join(",", member.getPeerURLsList())
        + ", and start with --initial-cluster-state existing";
  }

  /** Members that --force-new-cluster left behind may respond first, so every group is tried. */
  private MemberIdentity join() throws IOException {
    Map<Long, EtcdMemberStartException> refusals = new LinkedHashMap<>();
    Optional<Long> group = peers.fetchGroupId(otherPeerUrls(), joinTimeout());
    while (group.isPresent()) {
      try {
        return join(group.get());
      } catch (EtcdMemberStartException refusal) {
        refusals.put(group.get(), refusal);
      }
      group =
          peers.fetchOtherGroupId(otherPeerUrls(), Set.copyOf(refusals.keySet()), STATUS_TIMEOUT);
    }
    throw joinFailure(List.copyOf(refusals.values()));
  }

  private Duration joinTimeout() {
    return JOIN_TIMEOUT.multipliedBy(otherPeerUrls().size());
  }

  private EtcdMemberStartException joinFailure(List<EtcdMemberStartException> refusals) {
    return switch (refusals.size()) {
      case 0 ->
          new EtcdMemberStartException(
              "--initial-cluster-state existing: no member of --initial-cluster is reachable: "
                  + otherPeerUrls());
      case 1 -> refusals.getFirst();
      default ->
          new EtcdMemberStartException(
              "the members of --initial-cluster belong to different clusters, and none accepts this"
                  + " member. After --force-new-cluster, stop the members that still have their old"
                  + " data. The clusters responded: "
                  + refusals.stream().map(Throwable::getMessage).toList());
    };
  }

  private MemberIdentity join(long groupId) throws IOException {
    MembershipStatus status = fetchStatus(groupId);
    Poller poller = new Poller(Deadline.after(PROPAGATION_TIMEOUT));
    while (!isExpected(status) && poller.tryPause()) {
      status = fetchStatus(groupId);
    }
    Member self = self(status.cluster()).orElseThrow(this::notExpected);
    if (self.getClientURLsCount() > 0) {
      rejectIfAlreadyStarted(
          new MembershipStatus(MembershipStatus.State.STARTED, status.cluster()), self);
    }
    long clusterId = status.cluster().getHeader().getClusterId();
    new RaftGroupIds(groupId, List.of()).write(directory);
    byte[] bytes = encode(clusterId, self.getID(), status.cluster().getMembersList());
    write(directory.resolve(JOINED), bytes);
    return renamed(storedIdentity(bytes, true));
  }

  private MembershipStatus fetchStatus(long groupId) {
    return peers
        .fetchMembershipStatus(groupId, 0, otherPeerUrls(), joinTimeout())
        .map(MembershipStatus::decode)
        .filter(status -> status.cluster().getMembersCount() > 0)
        .orElseThrow(() ->
            new EtcdMemberStartException(
                "the reachable members do not know the cluster membership yet; start this member"
                    + " later"));
  }

  private boolean isExpected(MembershipStatus status) {
    return self(status.cluster()).filter(self -> self.getClientURLsCount() == 0).isPresent();
  }

  private static byte[] encode(long clusterId, long memberId, List<Member> members) {
    return MemberListResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setClusterId(clusterId).setMemberId(memberId))
        .addAllMembers(members)
        .build()
        .toByteArray();
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    Files.createDirectories(file.getParent());
    DurableFiles.write(file, bytes);
  }

  private MemberIdentity storedIdentity(byte[] bytes, boolean joined)
      throws InvalidProtocolBufferException {
    MemberListResponse cluster = MemberListResponse.parseFrom(bytes);
    return new MemberIdentity(
        cluster.getHeader().getClusterId(),
        self(cluster, cluster.getHeader().getMemberId()),
        cluster.getMembersList(),
        joined);
  }

  /** Returns false if the flags describe another member or cluster than the stored identity. */
  private boolean matchesFlags(MemberIdentity stored) {
    if (configured.clusterId() == InitialCluster.UNKNOWN_ID) {
      return true;
    }
    Member self = stored.self();
    if (self.getPeerURLsList().stream().anyMatch(configured.self().getPeerURLsList()::contains)) {
      // In the same cluster, the same URLs always yield the same ID.
      return stored.joined() || self.getID() == configured.self().getID();
    }
    return self.getName().isEmpty() || self.getName().equals(configured.self().getName());
  }

  /** Returns the identity with the name from the flags. */
  private MemberIdentity renamed(MemberIdentity stored) {
    Member self = stored.self().toBuilder().setName(configured.self().getName()).build();
    return new MemberIdentity(stored.clusterId(), self, stored.members(), stored.joined());
  }

  private Member self(MemberListResponse cluster, long id) {
    return cluster.getMembersList().stream()
        .filter(member -> member.getID() == id)
        .findFirst()
        .orElseThrow(() ->
            new EtcdMemberStartException(
                directory
                    + " does not identify its member: the member ID is not in the stored member"
                    + " list"));
  }

  private Optional<Member> self(MemberListResponse cluster) {
    return cluster.getMembersList().stream()
        .filter(member ->
            member.getPeerURLsList().stream()
                .anyMatch(configured.self().getPeerURLsList()::contains))
        .findFirst();
  }

  private EtcdMemberStartException notExpected() {
    return new EtcdMemberStartException(
        "the cluster expects no member at %s; first run: kontiki kv member add %s --peer-urls %s"
            .formatted(
                String.join(", ", configured.self().getPeerURLsList()),
                configured.self().getName(),
                String.join(",", configured.self().getPeerURLsList())));
  }

  private static void rejectIfAlreadyStarted(MembershipStatus status, Member self) {
    switch (status.state()) {
      case UNKNOWN, EXPECTED -> {}
      case REMOVED -> throw new EtcdMemberStartException(removedMessage(self));
      case STARTED -> throw new EtcdMemberStartException(alreadyStartedMessage(self));
    }
  }

  /** Returns the error message for a member that has lost its data directory. */
  static String alreadyStartedMessage(Member member) {
    return "member "
        + member.getName()
        + " has run in this cluster before, but its data directory is empty, so its Raft votes are"
        + " lost. Run: kontiki kv member remove "
        + Long.toHexString(member.getID())
        + "; kontiki kv member add "
        + member.getName()
        + " --peer-urls "
        + String.join(",", member.getPeerURLsList())
        + "; and start it with an empty data directory and --initial-cluster-state existing";
  }

  private List<URI> otherPeerUrls() {
    return configured.members().stream()
        .filter(member -> member.getID() != configured.self().getID())
        .flatMap(member -> member.getPeerURLsList().stream())
        .map(URI::create)
        .toList();
  }
}
