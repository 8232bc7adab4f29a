package kontiki.kvstore.cli.backup;

import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import kontiki.kvstore.api.backup.Base;
import kontiki.kvstore.cli.SnapshotDownload;

/**
 * A snapshot download that runs on its own thread while changes continue to be recorded.
 *
 * @param askedMillis the time when the snapshot was requested
 */
record BaseSnapshot(long askedMillis, CompletableFuture<Base> whole, Thread thread) {

  static BaseSnapshot start(Channel channel, Path file, InstantSource time) {
    long asked = time.millis();
    CompletableFuture<Base> whole = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .name("backup-snapshot")
            .start(() -> {
              try {
                SnapshotDownload.receive(channel, file, (_, _) -> {});
                whole.complete(Base.read(file));
              } catch (IOException | InterruptedException | RuntimeException e) {
                whole.completeExceptionally(e);
              }
            });
    return new BaseSnapshot(asked, whole, thread);
  }

  /** Waits for the snapshot and returns it, or throws the download's failure. */
  Base result() throws IOException {
    try {
      return whole.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw e;
      }
    }
  }

  /** Cancels the download and waits until the file is no longer being written. */
  void abandon() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }
}
