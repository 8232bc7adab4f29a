package kontiki.kvstore.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import kontiki.base.Release;
import kontiki.base.files.DurableFiles;
import kontiki.base.files.LockFiles;
import kontiki.base.platform.FileOperations;
import kontiki.base.platform.Platform;
import kontiki.kvstore.api.upgrade.MemberRelease;
import org.jspecify.annotations.Nullable;

/**
 * A member's data directory, locked while in use and permanently bound to one member of one
 * cluster. {@code LOCK} is the lock file, {@code member/identity} identifies the member, and {@code
 * member/} holds the raft log and the storage engine.
 */
final class DataDirectory implements AutoCloseable {
  /** A line of the identity file. Versions that did not check the SANs of peers do not write it. */
  private static final String VERIFIES_PEER_SANS = "verify-peer-sans=true";

  /** Exists in the root until a restore has synced all its data. */
  static final String RESTORE_MARKER = "restoring";

  private final Path member;
  private final FileChannel channel;

  private DataDirectory(Path member, FileChannel channel) {
    this.member = member;
    this.channel = channel;
  }

  /**
   * @throws EtcdMemberStartException if the directory is in use or belongs to another member or
   *     cluster
   */
  static DataDirectory open(Path root, String name, long clusterId, long memberId) {
    Path member = root.resolve("member");
    try {
      Files.createDirectories(member);
      Platform.files().setPermissions(root, FileOperations.PRIVATE_DIRECTORY);
      return openLocked(root, member, name, clusterId, memberId);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static DataDirectory openLocked(
      Path root, Path member, String name, long clusterId, long memberId) throws IOException {
    FileChannel channel = lock(root);
    try {
      checkIdentity(root, member.resolve("identity"), name, clusterId, memberId);
      return new DataDirectory(member, channel);
    } catch (EtcdMemberStartException | IOException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Locks a data directory until the returned channel is closed.
   *
   * @throws EtcdMemberStartException if the directory is in use
   */
  static FileChannel lock(Path root) throws IOException {
    FileChannel channel = LockFiles.open(root.resolve("LOCK"));
    boolean locked = false;
    try {
      locked = tryLock(channel) != null;
    } finally {
      if (!locked) {
        channel.close();
      }
    }
    if (!locked) {
      throw new EtcdMemberStartException(
          "the data directory " + root + " is in use by another process; stop it first");
    }
    return channel;
  }

  /** Throws EtcdMemberStartException if the directory may have only part of a snapshot. */
  static void rejectUnfinishedRestore(Path root) {
    if (Files.exists(root.resolve(RESTORE_MARKER))) {
      throw new EtcdMemberStartException(
          ("a restore into %s has not finished. Unless it is still running, delete %s and"
                  + " restore the snapshot again")
              .formatted(root, root));
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  private static void checkIdentity(
      Path root, Path file, String name, long clusterId, long memberId) throws IOException {
    String cluster = Long.toHexString(clusterId);
    String id = Long.toHexString(memberId);
    if (!Files.exists(file)) {
      // The data is new, restored or converted from etcd's files, so it needs no snapshot.
      new MemberRelease(root).record().write(Release.current());
      String text =
          "name=%s\nmember=%s\ncluster=%s\n%s\n".formatted(name, id, cluster, VERIFIES_PEER_SANS);
      DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
      return;
    }
    Properties stored = new Properties();
    try (var reader = Files.newBufferedReader(file)) {
      stored.load(reader);
    }
    if (!cluster.equals(stored.getProperty("cluster"))) {
      throw new EtcdMemberStartException(
          ("the data directory %s belongs to another cluster (%s, not %s): its"
                  + " --initial-cluster or --initial-cluster-token was different")
              .formatted(root, stored.getProperty("cluster"), cluster));
    }
    if (!id.equals(stored.getProperty("member"))) {
      throw new EtcdMemberStartException(
          "the data directory %s belongs to member %s, not to %s"
              .formatted(root, stored.getProperty("name"), name));
    }
  }

  /** Finds or moves the raft log before it is opened. Unlocks the directory if that fails. */
  void prepareLog(@Nullable Path walDirectory) throws IOException {
    try {
      new RaftLogDirectory(member).prepare(walDirectory);
    } catch (EtcdMemberStartException | IOException e) {
      close();
      throw e;
    }
  }

  /** Takes the snapshot that a new release needs. Unlocks the directory if that fails. */
  void prepareUpgrade(UpgradeSnapshot snapshot) throws IOException {
    try {
      snapshot.takeIfNeeded();
    } catch (EtcdMemberStartException | IOException e) {
      close();
      throw e;
    }
  }

  /** Returns whether this member has checked the SANs of its peers since it was created. */
  boolean verifiesPeerSans() throws IOException {
    return Files.readAllLines(member.resolve("identity")).contains(VERIFIES_PEER_SANS);
  }

  Path member() {
    return member;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
