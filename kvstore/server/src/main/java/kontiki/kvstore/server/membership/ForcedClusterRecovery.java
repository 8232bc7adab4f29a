package kontiki.kvstore.server.membership;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.ClusterTable;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.raft.EmptyMemberJoinCheck;
import kontiki.kvstore.server.raft.RaftGroupIds;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import kontiki.kvstore.server.raft.storage.LogWatermark;
import kontiki.kvstore.server.raft.storage.MemberDbDirectories;
import kontiki.kvstore.server.raft.storage.RaftLogReplayer;
import kontiki.kvstore.server.raft.storage.RaftLogVerifier;
import kontiki.kvstore.server.raft.storage.StoreDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code --force-new-cluster}: makes a stopped member the only member of a new Raft
 * group, with everything in its database and its log. See docs/decisions/0027-force-new-cluster.md.
 *
 * <p>A marker file is written before anything changes, and deleted last. While it exists, every
 * start repeats the remaining steps, with or without the flag. The caller must hold the lock of the
 * data directory.
 */
public final class ForcedClusterRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(ForcedClusterRecovery.class);

  /** In the member directory. Holds the ID of the new group. */
  private static final String MARKER = "force-new-cluster";

  /** Ratis keeps the log segments in this subdirectory of a group's directory. */
  private static final String CURRENT = "current";

  /** Ratis's file with the term and the vote. */
  private static final String TERM_FILE = "raft-meta";

  private final Path member;
  private final MemberIdentity identity;
  private final RocksSettings rocks;

  /**
   * @param member the member directory inside the data directory
   */
  public ForcedClusterRecovery(Path member, MemberIdentity identity, RocksSettings rocks) {
    this.member = member;
    this.identity = identity;
    this.rocks = rocks;
  }

  /** Returns whether a recovery has begun and is not complete. */
  public static boolean isPending(Path member) {
    return Files.exists(member.resolve(MARKER));
  }

  /** Records that the member must not rejoin its cluster. */
  public static void markPending(Path member) throws IOException {
    if (!isPending(member)) {
      long groupId = new SecureRandom().nextLong();
      DurableFiles.write(
          member.resolve(MARKER), ByteBuffer.allocate(Long.BYTES).putLong(groupId).array());
      Failpoints.hit(Failpoint.FORCE_AFTER_MARK);
    }
  }

  /**
   * Runs or resumes the recovery, and returns the member's identity in the new cluster. A member
   * without data stays as it is.
   *
   * @throws EtcdMemberStartException if the member's files are damaged
   */
  public MemberIdentity run() throws IOException {
    RaftGroupIds group = RaftGroupIds.read(member, identity.clusterId());
    MemberIdentity survivor = identity;
    if (!isPending(member) || group.current() != newGroupId()) {
      Path log = RaftGroupIds.storageDirectory(member, group.current()).resolve(CURRENT);
      try (MvccStore store = openStore()) {
        verifyLog(log, store);
        if (store.state().appliedIndex() < 0 && !RaftLogReplayer.hasEntries(log)) {
          LOG.warn("--force-new-cluster has no effect, because this member has no data");
          return identity;
        }
        markPending(member);
        survivor = removeOtherMembers(log, store);
      }
      group = switchGroup(group, log, survivor);
    }
    // Ratis would start every group that has a directory.
    for (long former : group.former()) {
      DurableFiles.deleteTree(RaftGroupIds.storageDirectory(member, former));
    }
    DurableFiles.sync(Files.createDirectories(member.resolve("raft")));
    Files.delete(member.resolve(MARKER));
    DurableFiles.sync(member);
    return survivor;
  }

  private long newGroupId() throws IOException {
    byte[] bytes = Files.readAllBytes(member.resolve(MARKER));
    if (bytes.length != Long.BYTES) {
      throw new EtcdMemberStartException(
          member.resolve(MARKER) + " is damaged: delete it, and start with --force-new-cluster");
    }
    return ByteBuffer.wrap(bytes).getLong();
  }

  private MvccStore openStore() throws IOException {
    return new MvccStore(
        RocksEngine.open(MemberDbDirectories.newest(member), rocks),
        new HeaderIds(identity.clusterId(), identity.self().getID()));
  }

  private void verifyLog(Path log, MvccStore store) throws IOException {
    long watermark = LogWatermark.read(StoreDirectory.watermarkFile(member));
    if (Files.exists(log)) {
      new RaftLogVerifier(log, store.state().appliedIndex(), watermark).run();
    } else if (watermark != LogWatermark.NONE) {
      throw CorruptionErrors.missingLog(member.resolve("raft"));
    }
  }

  /** Applies the whole log, removes the other members, and makes the result durable. */
  private MemberIdentity removeOtherMembers(Path log, MvccStore store) throws IOException {
    long knownCommitted =
        Math.max(
            store.state().appliedIndex(), LogWatermark.read(StoreDirectory.watermarkFile(member)));
    if (Files.exists(log)) {
      RaftLogReplayer.replay(log, store);
    }
    List<Member> members;
    try (StoreView view = store.view()) {
      members = view.isBootstrapped() ? view.members() : identity.members();
    }
    long id = identity.self().getID();
    Member self =
        members.stream()
            .filter(each -> each.getID() == id)
            .findFirst()
            .orElse(identity.self())
            .toBuilder()
            .setName(identity.self().getName())
            .setIsLearner(false)
            .build();
    List<Long> others = members.stream().map(Member::getID).filter(other -> other != id).toList();
    ClusterTable.forceSoleMember(store.engine(), self, others);
    Failpoints.hit(Failpoint.FORCE_BEFORE_FLUSH);
    store.engine().flush();
    Failpoints.hit(Failpoint.FORCE_AFTER_FLUSH);
    LOG.warn(
        "forcing a new cluster; unset --force-new-cluster afterwards member={}"
            + " removed={} revision={} index={} known_committed_index={}",
        Long.toHexString(id),
        others.stream().map(Long::toHexString).toList(),
        store.state().revision(),
        store.state().appliedIndex(),
        knownCommitted);
    return new MemberIdentity(identity.clusterId(), self, List.of(self), false);
  }

  /** Moves the member to a new group with an empty log. The term carries over. */
  private RaftGroupIds switchGroup(RaftGroupIds old, Path oldLog, MemberIdentity survivor)
      throws IOException {
    RaftGroupIds group = old.replacedBy(newGroupId());
    if (Files.exists(oldLog.resolve(TERM_FILE))) {
      Path storage = RaftGroupIds.storageDirectory(member, group.current());
      Path log = Files.createDirectories(storage.resolve(CURRENT));
      DurableFiles.write(log.resolve(TERM_FILE), Files.readAllBytes(oldLog.resolve(TERM_FILE)));
      DurableFiles.sync(storage);
      DurableFiles.sync(member.resolve("raft"));
    }
    MemberBootstrap.storeForced(member, survivor);
    new EmptyMemberJoinCheck(member).confirm();
    Failpoints.hit(Failpoint.FORCE_BEFORE_SWITCH);
    group.write(member);
    Failpoints.hit(Failpoint.FORCE_AFTER_SWITCH);
    return group;
  }
}
