package kontiki.kvstore.mvcc;

/**
 * Estimates for one table of an {@link Engine}.
 *
 * @param records all records, including overwritten ones and deletion markers
 * @param deletions the deletion markers, each of which also hides a record
 * @param bytes the size on disk, which {@link Engine#reclaim(Table)} rewrites
 */
public record TableStats(long records, long deletions, long bytes) {
  public static final TableStats NONE = new TableStats(0, 0, 0);
}
