package kontiki.kvstore.server;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.Optional;
import java.util.ServiceLoader;
import kontiki.base.Release;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.files.DurableFiles;
import kontiki.base.text.Units;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.kvstore.api.upgrade.UpgradeSnapshotFiles;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.membership.MemberIdentity;
import kontiki.kvstore.server.raft.RaftGroupIds;
import kontiki.kvstore.server.raft.storage.MemberDbDirectories;
import kontiki.kvstore.server.raft.storage.StoppedMemberCopy;
import kontiki.kvstore.server.snapshot.ClientSnapshotFileCreator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot before a release first opens a member's data, whatever has started the member.
 * The release is recorded only after the snapshot is durable, so a start after a crash repeats the
 * work. See docs/decisions/0088-upgrade-safety.md.
 */
public final class UpgradeSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeSnapshot.class);

  /** Keeps the snapshot of a Kubernetes cluster's member. The executable provides this service. */
  public interface ClusterKeeper {
    /** Returns the saved file, or empty if the data directory is not that of a cluster's member. */
    Optional<Path> save(Path dataDirectory, UpgradeSnapshotFiles.Writer snapshot)
        throws IOException, InterruptedException;
  }

  private final EtcdConfig config;
  private final MemberIdentity identity;
  private final InstantSource clock;
  private final Path member;

  UpgradeSnapshot(EtcdConfig config, MemberIdentity identity, InstantSource clock) {
    this.config = config;
    this.identity = identity;
    this.clock = clock;
    this.member = config.storage().dataDirectory().resolve("member");
  }

  /** Returns the snapshots of a member that is not part of a Kubernetes cluster. */
  static UpgradeSnapshotFiles standaloneFiles(Path dataDirectory) {
    return new UpgradeSnapshotFiles(dataDirectory.resolve("member"), ".db");
  }

  /**
   * The caller must hold the lock of the data directory.
   *
   * @throws EtcdMemberStartException if the snapshot is needed and cannot be taken
   */
  void takeIfNeeded() throws IOException {
    MemberRelease release = new MemberRelease(config.storage().dataDirectory());
    if (release.needsSnapshot() && MemberDbDirectories.exist(member)) {
      LOG.info("taking a snapshot before {} first opens the data", Release.current());
      try (StoppedMemberCopy copy = new StoppedMemberCopy(member)) {
        LOG.info("the snapshot is saved file={}", save(copy));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while taking a snapshot");
      } catch (IOException | RuntimeException failed) {
        throw new EtcdMemberStartException(
            ("%s has not opened the data, because it cannot take a snapshot first: %s. Fix that, or"
                 + " start the previous release. To start without a snapshot, create the file %s")
                .formatted(Release.current(), ErrorFormatter.text(failed), release.skipMarker()),
            failed);
      }
    }
    if (!release.record().isCurrent()) {
      release.record().write(Release.current());
    }
    if (Files.deleteIfExists(release.skipMarker())) {
      LOG.warn("no snapshot was taken, as {} requested", release.skipMarker());
    }
  }

  private Path save(StoppedMemberCopy copy) throws IOException, InterruptedException {
    for (ClusterKeeper keeper : ServiceLoader.load(ClusterKeeper.class)) {
      Optional<Path> saved =
          keeper.save(config.storage().dataDirectory(), file -> write(copy, file));
      if (saved.isPresent()) {
        return saved.get();
      }
    }
    return standaloneFiles(config.storage().dataDirectory())
        .ensure(
            Release.current(),
            clock.instant(),
            file -> {
              write(copy, copy.temporaryFile());
              DurableFiles.sync(copy.temporaryFile());
              Files.move(copy.temporaryFile(), file, StandardCopyOption.ATOMIC_MOVE);
              DurableFiles.sync(member);
            });
  }

  private void write(StoppedMemberCopy copy, Path file) throws IOException {
    long group = RaftGroupIds.read(member, identity.clusterId()).current();
    Path log = RaftGroupIds.storageDirectory(member, group).resolve("current");
    HeaderIds ids = new HeaderIds(identity.clusterId(), identity.self().getID());
    try (MvccStore store = copy.open(log, config.storage().rocks(), ids);
        StoreView view = store.view()) {
      try {
        ClientSnapshotFileCreator.save(
            view,
            view.isBootstrapped() ? view.members() : identity.members(),
            store.engine().sizeBytes(),
            file);
      } catch (RefusedException noSpace) {
        throw new IOException(
            "the disk of %s is too full for a snapshot of about %s"
                .formatted(
                    config.storage().dataDirectory(),
                    Units.formatSize(ClientSnapshotFileCreator.dataBytes(view))),
            noSpace);
      }
    }
  }
}
