package kontiki.kvstore.cli.snapshot;

import java.io.IOException;
import java.nio.file.Path;

/** Offline operations on the data directory of a stopped member. */
public interface OfflineStore {
  /** Returns whether the directory is the data directory of a Kontiki member. */
  boolean isDataDirectory(Path directory);

  /** Hashes the key-value history up to and including {@code revision}; 0 means the latest. */
  KvHistoryHash hash(Path dataDirectory, long revision) throws IOException;

  /** Releases the disk space used by overwritten, deleted or compacted data. */
  void defragment(Path dataDirectory) throws IOException;
}
