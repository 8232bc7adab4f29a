package kontiki.kvstore.server.takeover;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import kontiki.kvstore.api.wal.WalDirectory;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.server.StartException;
import kontiki.kvstore.server.auth.Passwords;
import kontiki.kvstore.server.membership.Bootstrap;
import kontiki.kvstore.server.raft.Directories;
import kontiki.kvstore.server.raft.StateFolders;
import kontiki.kvstore.server.snapshot.Restore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the data directory of a stopped etcd member. The new state is built in a staging
 * directory and takes effect only when complete, so the migration restarts after a crash. The
 * caller must hold the directory's lock.
 */
public final class Takeover {
  private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

  /** Relative to {@code member/}. */
  private static final String GROWING = "db.taken";

  /**
   * Settings that etcd uses at apply time, and this store before proposing.
   *
   * @param passwords hashes the plaintext passwords in an etcd 3.4 log
   * @param minLeaseTtlSeconds the minimum lease TTL
   */
  public record Rules(Passwords passwords, long minLeaseTtlSeconds) {}

  private final Path root;
  private final Path member;
  private final Rules rules;

  /**
   * @param root the data directory
   */
  public Takeover(Path root, Rules rules) {
    this.root = root;
    this.member = root.resolve("member");
    this.rules = rules;
  }

  /**
   * Returns whether the directory has etcd data that has not been migrated.
   *
   * @throws StartException if it has data from both etcd and this store, and either may be current
   */
  public static boolean isDue(Path root) throws IOException {
    Path member = root.resolve("member");
    if (!Files.isDirectory(member.resolve("wal")) && !Files.isDirectory(member.resolve("snap"))) {
      return false;
    }
    if (!StateFolders.exist(member)) {
      return true;
    }
    if (!Traces.exist(member) || Traces.areOld(member)) {
      throw Refusal.both(root, Traces.exist(member));
    }
    return false;
  }

  /**
   * @throws StartException if the directory cannot be migrated; the message says why and what to do
   */
  public void run() throws IOException {
    long began = System.nanoTime();
    FormerMember former = read();
    LOG.info("migrating etcd data directory={} entries={}", root, former.last());
    Path growing = member.resolve(GROWING);
    Directories.delete(growing);
    Restore.Summary restored = restore(former, growing);
    long revision =
        new Replay(former, rules).run(growing, new HeaderIds(former.clusterId(), former.id()));
    Bootstrap.takeOver(member, former.clusterId(), former.id(), former.members());
    Traces.of(former.logFiles().getLast(), former.log().end()).write(member);
    StateFolders.add(growing, member);
    LOG.info(
        "migrated etcd data versions={} revision={} seconds={}",
        restored.versions(),
        revision,
        (System.nanoTime() - began) / 1_000_000_000);
  }

  private FormerMember read() throws IOException {
    try {
      requireStopped();
      return FormerMember.read(root);
    } catch (IOException e) {
      throw Refusal.damaged(root, String.valueOf(e.getMessage()));
    }
  }

  private Restore.Summary restore(FormerMember former, Path growing) throws IOException {
    try {
      return Restore.run(former.database().file(), growing, new Restore.Options(0, false));
    } catch (StartException | IOException e) {
      Directories.delete(growing);
      throw Refusal.damaged(root, former.database().file() + ": " + e.getMessage());
    }
  }

  /** etcd locks its WAL files while it runs. */
  private void requireStopped() throws IOException {
    for (Path file : WalDirectory.files(member.resolve("wal"))) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
          throw Refusal.running(root, file);
        }
      }
    }
  }
}
