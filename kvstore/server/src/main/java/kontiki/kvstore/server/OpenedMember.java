package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.server.membership.ForceNewClusterFlag;
import kontiki.kvstore.server.membership.ForcedClusterRecovery;
import kontiki.kvstore.server.membership.MemberBootstrap;
import kontiki.kvstore.server.membership.MemberIdentity;
import kontiki.kvstore.server.raft.BootstrapPeerClient;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import kontiki.pki.transport.TlsIdentity;

/**
 * A member whose cluster is known, and whose data directory is locked and ready for this release.
 *
 * @param isRestart whether the member had data before
 */
record OpenedMember(
    MemberIdentity identity, Member self, DataDirectory directory, boolean isRestart) {
  /** Migrates the data, contacts the peers of a new member, and applies --force-new-cluster. */
  static OpenedMember open(EtcdConfig config, TlsIdentity outgoingIdentity, InstantSource clock)
      throws IOException {
    DataDirectoryPreflight.checkAndMigrate(config);
    Path memberDirectory = config.storage().dataDirectory().resolve("member");
    boolean isRestart = Files.exists(memberDirectory);
    MemberBootstrap bootstrap =
        new MemberBootstrap(
            new BootstrapPeerClient(outgoingIdentity, config.raft()),
            memberDirectory,
            config.cluster().initial().identity(config.name()));
    var forceFlag =
        new ForceNewClusterFlag(memberDirectory, config.cluster().membership().forceNewCluster());
    boolean force = forceFlag.requiresRecovery();
    MemberIdentity known = bootstrap.identify(config.cluster().existing(), force);
    Member self = known.self();
    DataDirectory directory =
        DataDirectory.open(
            config.storage().dataDirectory(), config.name(), known.clusterId(), self.getID());
    directory.prepareLog(config.storage().walDirectory());
    directory.prepareUpgrade(new UpgradeSnapshot(config, known, clock));
    bootstrap.persist(known);
    MemberIdentity identity = force ? forceNewCluster(config, directory, known) : known;
    forceFlag.persist(force);
    return new OpenedMember(identity, self, directory, isRestart);
  }

  HeaderIds ids() {
    return new HeaderIds(identity.clusterId(), self.getID());
  }

  private static MemberIdentity forceNewCluster(
      EtcdConfig config, DataDirectory directory, MemberIdentity known) throws IOException {
    try {
      return new ForcedClusterRecovery(directory.member(), known, config.storage().rocks()).run();
    } catch (IOException | RuntimeException e) {
      directory.close();
      EtcdMemberStartException damage = CorruptionErrors.find(e);
      if (damage != null) {
        throw damage;
      }
      throw e;
    }
  }
}
