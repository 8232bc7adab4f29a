package kontiki.kvstore.server.snapshot;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs every few seconds how much of a large database has been read. Not thread-safe. */
final class Progress {
  private static final Logger LOG = LoggerFactory.getLogger(Progress.class);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Path file;
  private final long fileBytes;
  private long readBytes;
  private long versions;
  private long saidNanos = System.nanoTime();

  /**
   * @param fileBytes the file size, which may include free pages
   */
  Progress(Path file, long fileBytes) {
    this.file = file;
    this.fileBytes = fileBytes;
  }

  void version(int bytes) {
    readBytes += bytes;
    versions++;
    if (System.nanoTime() - saidNanos > PAUSE_NANOS) {
      saidNanos = System.nanoTime();
      LOG.info(
          "reading the database file={} versions={} mib={} max_mib={}",
          file,
          versions,
          readBytes >> 20,
          fileBytes >> 20);
    }
  }

  long versions() {
    return versions;
  }
}
