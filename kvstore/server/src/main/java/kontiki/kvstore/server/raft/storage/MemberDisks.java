package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the file systems of a member's data and log, which may be the same. Thread-safe. */
public final class MemberDisks {
  // Cached because the lookup reads the whole mount table, while a query is one system call.
  private final FileStore data;
  private final FileStore log;

  /** Takes the log's directory, which need not exist unless it is on another file system. */
  public MemberDisks(Path dataDirectory, Path logDirectory) throws IOException {
    this.data = Files.getFileStore(dataDirectory);
    this.log = Files.exists(logDirectory) ? Files.getFileStore(logDirectory) : data;
  }

  public DiskSpace data() {
    return DiskSpace.of(data);
  }

  public DiskSpace log() {
    return DiskSpace.of(log);
  }

  /** Returns the disk with less available space. */
  public DiskSpace fuller() {
    DiskSpace forData = data();
    DiskSpace forLog = log.equals(data) ? forData : log();
    return forLog.availableBytes() < forData.availableBytes() ? forLog : forData;
  }
}
