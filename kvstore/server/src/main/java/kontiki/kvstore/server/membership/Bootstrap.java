package kontiki.kvstore.server.membership;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.server.StartException;
import kontiki.kvstore.server.raft.Directories;
import kontiki.kvstore.server.raft.Newcomer;
import kontiki.kvstore.server.raft.PeerQuestions;

/**
 * Determines a member's identity before it starts, from its data directory, its flags or the
 * cluster it joins. Rejects a member that has lost its data directory, because it has also lost its
 * votes.
 */
public final class Bootstrap {
  /** Identity file of a member that joined a running cluster. */
  private static final String JOINED = "joined";

  /** Identity file of an initial member. */
  private static final String FOUNDED = "founded";

  /** Identity file of a member migrated from etcd. */
  private static final String TAKEN_OVER = "taken-over";

  private static final Duration JOIN = Duration.ofSeconds(10);

  /**
   * Timeout for peers that accept connections. Peers that are not running yet are not waited for.
   */
  private static final Duration GLANCE = Duration.ofSeconds(5);

  /** How long to wait for the responding peer to learn of a member that was just added. */
  private static final Duration BEHIND = Duration.ofSeconds(2);

  private static final Duration AGAIN = Duration.ofMillis(100);

  private final PeerQuestions questions;
  private final Path directory;
  private final Identity planned;

  /**
   * @param directory the member directory inside the data directory
   * @param planned the identity derived from the flags
   */
  public Bootstrap(PeerQuestions questions, Path directory, Identity planned) {
    this.questions = questions;
    this.directory = directory;
    this.planned = planned;
  }

  /**
   * @param existing whether the cluster is already running
   * @throws StartException if this member cannot join; the message says why and what to do
   */
  public Identity identify(boolean existing) throws IOException {
    Path takenOver = directory.resolve(TAKEN_OVER);
    if (Files.exists(takenOver)) {
      return takenOver(MemberListResponse.parseFrom(Files.readAllBytes(takenOver)));
    }
    Path joined = directory.resolve(JOINED);
    if (Files.exists(joined)) {
      return remembered(Files.readAllBytes(joined), true);
    }
    Path founded = directory.resolve(FOUNDED);
    if (Files.exists(founded)) {
      return remembered(Files.readAllBytes(founded), false);
    }
    boolean fresh = !Files.exists(directory);
    if (fresh && existing) {
      return join(joined);
    }
    if (fresh && planned.members().size() > 1) {
      refuseReturning();
    }
    return planned;
  }

  /**
   * If no peer responds, the member may start, but stays out of Raft until a peer confirms that it
   * is new.
   */
  private void refuseReturning() throws IOException {
    Optional<ByteBuffer> heard =
        questions.standing(planned.clusterId(), planned.self().getID(), others(), GLANCE);
    if (heard.isPresent()) {
      refuseReturning(Standing.decode(heard.get()), planned.self());
    } else {
      Newcomer.mark(directory);
    }
  }

  /**
   * Stores the identity of an initial member. As in etcd, it overrides the flags from then on,
   * because the addresses of all members may change.
   */
  public void remember(Identity identity) throws IOException {
    Path founded = directory.resolve(FOUNDED);
    if (!identity.joined() && !Files.exists(founded)) {
      write(founded, encode(identity.clusterId(), identity.self().getID(), identity.members()));
    }
  }

  /** Stores the identity of a member migrated from etcd. As in etcd, it overrides the flags. */
  public static void takeOver(Path directory, long clusterId, long memberId, List<Member> members)
      throws IOException {
    write(directory.resolve(TAKEN_OVER), encode(clusterId, memberId, members));
  }

  private Identity takenOver(MemberListResponse cluster) {
    Member self =
        self(cluster, cluster.getHeader().getMemberId()).toBuilder()
            .setName(planned.self().getName())
            .build();
    return new Identity(cluster.getHeader().getClusterId(), self, cluster.getMembersList(), false);
  }

  /** Returns the error message for a member that was removed from the cluster. */
  static String removed(Member member) {
    return "member "
        + Long.toHexString(member.getID())
        + " ("
        + member.getName()
        + ") was removed from the cluster permanently: delete its data directory; to add this host"
        + " again, run: kontiki kv member add NAME --peer-urls "
        + String.join(",", member.getPeerURLsList())
        + ", and start with --initial-cluster-state existing";
  }

  private Identity join(Path file) throws IOException {
    long clusterId =
        questions
            .cluster(others(), JOIN)
            .orElseThrow(() ->
                new StartException(
                    "--initial-cluster-state existing: no member of --initial-cluster is reachable:"
                        + " "
                        + others()));
    Standing standing = standing(clusterId);
    long end = System.nanoTime() + BEHIND.toNanos();
    while (!isExpected(standing) && System.nanoTime() - end < 0) {
      pause();
      standing = standing(clusterId);
    }
    Member self = self(standing.cluster()).orElseThrow(this::notExpected);
    if (self.getClientURLsCount() > 0) {
      refuseReturning(new Standing(Standing.State.STARTED, standing.cluster()), self);
    }
    byte[] bytes = encode(clusterId, self.getID(), standing.cluster().getMembersList());
    write(file, bytes);
    return remembered(bytes, true);
  }

  private Standing standing(long clusterId) {
    return questions
        .standing(clusterId, 0, others(), JOIN)
        .map(Standing::decode)
        .filter(standing -> standing.cluster().getMembersCount() > 0)
        .orElseThrow(() ->
            new StartException(
                "the reachable members do not know the cluster membership yet; start this member"
                    + " later"));
  }

  private boolean isExpected(Standing standing) {
    return self(standing.cluster()).filter(self -> self.getClientURLsCount() == 0).isPresent();
  }

  private static void pause() {
    try {
      Thread.sleep(AGAIN);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while fetching the member list");
    }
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
    Directories.write(file, bytes);
  }

  /**
   * Prefers the stored identity to the flags, unless the flags describe another member or cluster.
   */
  private Identity remembered(byte[] bytes, boolean joined) throws InvalidProtocolBufferException {
    MemberListResponse cluster = MemberListResponse.parseFrom(bytes);
    Member self = self(cluster, cluster.getHeader().getMemberId());
    boolean sameAddress =
        self.getPeerURLsList().stream().anyMatch(planned.self().getPeerURLsList()::contains);
    if (sameAddress && !joined && self.getID() != planned.self().getID()) {
      // In the same cluster, the same URLs always yield the same ID.
      return planned;
    }
    if (!sameAddress
        && !self.getName().isEmpty()
        && !self.getName().equals(planned.self().getName())) {
      return planned;
    }
    return new Identity(
        cluster.getHeader().getClusterId(),
        self.toBuilder().setName(planned.self().getName()).build(),
        cluster.getMembersList(),
        joined);
  }

  private Member self(MemberListResponse cluster, long id) {
    return cluster.getMembersList().stream()
        .filter(member -> member.getID() == id)
        .findFirst()
        .orElseThrow(() ->
            new StartException(
                directory
                    + " does not identify its member: the member ID is not in the stored member"
                    + " list"));
  }

  private Optional<Member> self(MemberListResponse cluster) {
    return cluster.getMembersList().stream()
        .filter(member ->
            member.getPeerURLsList().stream().anyMatch(planned.self().getPeerURLsList()::contains))
        .findFirst();
  }

  private StartException notExpected() {
    return new StartException(
        "the cluster expects no member at "
            + String.join(", ", planned.self().getPeerURLsList())
            + "; first run: kontiki kv member add "
            + planned.self().getName()
            + " --peer-urls "
            + String.join(",", planned.self().getPeerURLsList()));
  }

  private static void refuseReturning(Standing standing, Member self) {
    switch (standing.state()) {
      case UNKNOWN, EXPECTED -> {}
      case REMOVED -> throw new StartException(removed(self));
      case STARTED -> throw new StartException(returning(self));
    }
  }

  /** Returns the error message for a member that has lost its data directory. */
  static String returning(Member member) {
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

  private List<URI> others() {
    return planned.members().stream()
        .filter(member -> member.getID() != planned.self().getID())
        .flatMap(member -> member.getPeerURLsList().stream())
        .map(URI::create)
        .toList();
  }
}
