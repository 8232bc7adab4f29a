package kontiki.kvstore.cli.backup;

import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import kontiki.kvstore.api.backup.Base;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;

/**
 * A snapshot download that runs on its own thread while changes continue to be recorded.
 *
 * @param requestedMillis the time when the snapshot was requested
 */
record BackupSnapshotDownload(long requestedMillis, CompletableFuture<Base> future, Thread thread) {

  static BackupSnapshotDownload start(Channel channel, Path file, InstantSource clock) {
    long requestedMillis = clock.millis();
    CompletableFuture<Base> future = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .name("backup-snapshot")
            .start(() -> {
              try {
                SnapshotDownloader.download(channel, file, (_, _) -> {});
                future.complete(Base.read(file));
              } catch (IOException | InterruptedException | RuntimeException e) {
                future.completeExceptionally(e);
              }
            });
    return new BackupSnapshotDownload(requestedMillis, future, thread);
  }

  /** Waits for the snapshot and returns it, or throws the download's failure. */
  Base result() throws IOException {
    try {
      return future.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw e;
      }
    }
  }

  /** Cancels the download and waits until the file is no longer being written. */
  void cancel() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }
}
