package kontiki.kvstore.mvcc;

/**
 * The hashes that members compare to detect corruption. Members with the same data have the same
 * checksum for a revision, provided that they have the same compact revision.
 *
 * @param revision the last revision covered
 * @param compactRevision the oldest revision that can be read
 * @param history etcd's HashKV
 * @param keys the CRC32C of all key-values at that revision, which are found through the index
 */
public record Checksum(long revision, long compactRevision, int history, int keys) {
  /** Returns whether both cover the same revisions, so different hashes imply different data. */
  public boolean isComparable(Checksum other) {
    return revision == other.revision && compactRevision == other.compactRevision;
  }
}
