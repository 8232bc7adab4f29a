package kontiki.kvstore.server.snapshot;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs every few seconds how much of a large database has been read. Not thread-safe. */
final class RestoreProgressLogger {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreProgressLogger.class);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Path file;
  private final long fileBytes;
  private long readBytes;
  private long versions;
  private long lastLoggedNanos = System.nanoTime();

  /**
   * @param fileBytes the file size, which may include free pages
   */
  RestoreProgressLogger(Path file, long fileBytes) {
    this.file = file;
    this.fileBytes = fileBytes;
  }

  void recordVersion(int bytes) {
    readBytes += bytes;
    versions++;
    if (System.nanoTime() - lastLoggedNanos > LOG_INTERVAL_NANOS) {
      lastLoggedNanos = System.nanoTime();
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
