package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import kontiki.base.files.DurableFiles;
import kontiki.base.platform.Platform;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code --wal-dir}. The Raft log is in a subdirectory of it, and {@code member/raft} is
 * a symbolic link to that. The subdirectory has a random name, so a new or restored data directory
 * never picks up the log of an earlier one. The caller must hold the data directory's lock.
 */
final class RaftLogDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogDirectory.class);

  private final Path member;
  private final Path log;

  /** The link to a copy that is not in use yet. */
  private final Path next;

  /** The log's former directory, once the copy is complete. */
  private final Path former;

  RaftLogDirectory(Path member) {
    this.member = member;
    this.log = member.resolve("raft");
    this.next = member.resolve("raft.new");
    this.former = member.resolve("raft.old");
  }

  /**
   * Finds the log in the WAL directory, or moves it there. A crash at any point leaves a whole log.
   *
   * @param wal an absolute path, or null if the log belongs in the data directory
   * @throws EtcdMemberStartException if the member has its log in another WAL directory
   */
  void prepare(@Nullable Path wal) throws IOException {
    recover();
    if (Files.isSymbolicLink(log) && isOwn(Files.readSymbolicLink(log))) {
      locate(wal);
    } else if (wal != null) {
      requireUsable(wal);
      moveTo(wal.resolve("raft-" + UUID.randomUUID()));
    }
  }

  /** Returns whether this class created the link, and not an operator. */
  private static boolean isOwn(Path target) {
    return String.valueOf(target.getFileName()).matches("raft-[0-9a-f-]{36}");
  }

  /** Finishes a move whose copy is complete, and discards any other. */
  private void recover() throws IOException {
    if (Files.isSymbolicLink(next)) {
      if (Files.exists(former)) {
        Files.move(next, log, StandardCopyOption.ATOMIC_MOVE);
      } else {
        DurableFiles.deleteTree(Files.readSymbolicLink(next));
        Files.delete(next);
      }
      DurableFiles.sync(member);
    }
    if (Files.isSymbolicLink(log) && isOwn(Files.readSymbolicLink(log))) {
      DurableFiles.deleteTree(former);
    }
  }

  /** The link alone is not enough: a copy of a data directory must not use the original's log. */
  private void locate(@Nullable Path wal) throws IOException {
    Path last = Files.readSymbolicLink(log);
    Path current = wal == null ? null : wal.resolve(String.valueOf(last.getFileName()));
    if (current == null || !Files.isDirectory(current)) {
      throw new EtcdMemberStartException(
          "this member keeps its raft log in "
              + last
              + ", but "
              + (wal == null ? "--wal-dir is not set" : "--wal-dir " + wal + " does not have it")
              + ": mount its disk, and set --wal-dir to the directory that contains "
              + last.getFileName()
              + ". If the log is lost, replace the member or restore a snapshot");
    }
    if (!current.equals(last)) {
      Path link = member.resolve("raft.link");
      Files.deleteIfExists(link);
      Files.move(Files.createSymbolicLink(link, current), log, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.sync(member);
    }
  }

  /** A missing directory is not created for an existing log, since its disk may not be mounted. */
  private void requireUsable(Path wal) {
    String problem;
    try {
      if (wal.startsWith(member.toAbsolutePath().normalize())) {
        problem = "it is inside " + member;
      } else if (Files.isSymbolicLink(log)) {
        problem = log + " is a symbolic link";
      } else if (Files.exists(log) && !Files.exists(wal)) {
        problem = "it does not exist";
      } else if (!Files.isWritable(Files.createDirectories(wal))) {
        problem = "it is not writable";
      } else {
        return;
      }
    } catch (IOException e) {
      problem = "it cannot be created: " + e;
    }
    throw new EtcdMemberStartException(
        "cannot keep the raft log in --wal-dir %s: %s. Fix that, or remove the flag to keep it in %s"
            .formatted(wal, problem, log));
  }

  private void moveTo(Path target) throws IOException {
    LOG.info("moving the raft log to={}", target);
    if (Files.exists(former)) {
      throw new EtcdMemberStartException(
          "cannot move the raft log to --wal-dir: move " + former + " elsewhere first");
    }
    Files.createDirectories(log);
    Files.createSymbolicLink(next, target);
    DurableFiles.sync(member);
    Platform.files().createPrivateDirectories(target);
    copyContent(log, target);
    DurableFiles.sync(target.resolve(".."));
    Files.move(log, former, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(member);
    recover();
  }

  private static void copyContent(Path from, Path to) throws IOException {
    try (DirectoryStream<Path> children = Files.newDirectoryStream(from)) {
      for (Path child : children) {
        Path copy = Files.copy(child, to.resolve(from.relativize(child)));
        if (Files.isDirectory(child)) {
          copyContent(child, copy);
        } else {
          DurableFiles.sync(copy);
        }
      }
    }
    DurableFiles.sync(to);
  }
}
