package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import kontiki.base.files.DurableFiles;

/**
 * Keeps a member out of Raft until a peer confirms that it is new. This applies to a member that
 * started with an empty directory while no peer was reachable: it may be new, or it may have lost
 * its disk along with its votes and acknowledged entries. A marker file preserves this state across
 * restarts. Thread-safe.
 */
public final class EmptyMemberJoinCheck {
  private static final String MARKER_FILE = "unproven";

  private final Path directory;
  private final CompletableFuture<Void> confirmed = new CompletableFuture<>();

  public EmptyMemberJoinCheck(Path directory) {
    this.directory = directory;
    if (!Files.exists(directory.resolve(MARKER_FILE))) {
      confirmed.complete(null);
    }
  }

  /** Creates the marker file. Called before the member starts for the first time. */
  public static void markUnconfirmed(Path directory) throws IOException {
    Files.createDirectories(directory);
    DurableFiles.write(directory.resolve(MARKER_FILE), new byte[0]);
  }

  public boolean isConfirmed() {
    return confirmed.isDone();
  }

  /** Records that a peer has confirmed that this member has never run. */
  public synchronized void confirm() throws IOException {
    if (!confirmed.isDone()) {
      Files.deleteIfExists(directory.resolve(MARKER_FILE));
      // The deletion must be durable: once this member publishes itself, peers report it as
      // started, and a surviving marker would lock it out.
      DurableFiles.sync(directory);
      confirmed.complete(null);
    }
  }

  /**
   * @throws IllegalStateException if no peer confirms in time
   */
  void awaitConfirmation(Duration timeout) {
    try {
      confirmed.copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new IllegalStateException("no peer has confirmed yet that this member is new", e);
    }
  }
}
