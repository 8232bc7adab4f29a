package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a member out of Raft until a peer confirms that it is new. This applies to a member that
 * started with an empty directory while no peer was reachable: it may be new, or it may have lost
 * its disk along with its votes and acknowledged entries. A marker file preserves this state across
 * restarts. Thread-safe.
 */
public final class Newcomer {
  private static final String MARK = "unproven";

  private final Path directory;
  private final CompletableFuture<Void> proven = new CompletableFuture<>();

  Newcomer(Path directory) {
    this.directory = directory;
    if (!Files.exists(directory.resolve(MARK))) {
      proven.complete(null);
    }
  }

  /** Creates the marker file. Called before the member starts for the first time. */
  public static void mark(Path directory) throws IOException {
    Files.createDirectories(directory);
    Directories.write(directory.resolve(MARK), new byte[0]);
  }

  public boolean isProven() {
    return proven.isDone();
  }

  /** Records that a peer has confirmed that this member has never run. */
  public synchronized void prove() throws IOException {
    if (!proven.isDone()) {
      Files.deleteIfExists(directory.resolve(MARK));
      // The deletion must be durable: once this member publishes itself, peers report it as
      // started, and a surviving marker would lock it out.
      Directories.sync(directory);
      proven.complete(null);
    }
  }

  /**
   * @throws IllegalStateException if no peer confirms in time
   */
  void awaitProof(Duration patience) {
    try {
      proven.copy().orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new IllegalStateException("no peer has confirmed yet that this member is new", e);
    }
  }
}
