package kontiki.kvstore.mvcc;

/**
 * The operation counts of an entry, as in etcd's {@code etcd_mvcc_*_total} metrics. Each operation
 * in a transaction is counted separately, and a comparison is counted as a range.
 *
 * @param txns the transactions with more than one operation or more than one comparison
 * @param putBytes the total size of the keys and values put
 */
public record Operations(long puts, long deletes, long ranges, long txns, long putBytes) {
  public static final Operations NONE = new Operations(0, 0, 0, 0, 0);

  /** Accumulates the counts while an entry is applied. Not thread-safe. */
  static final class Counter {
    private long puts;
    private long deletes;
    private long ranges;
    private long txns;
    private long putBytes;

    void add(WriteTxn transaction, int rangeOps, int comparisons) {
      puts += transaction.puts();
      deletes += transaction.deletes();
      ranges += rangeOps + comparisons;
      putBytes += transaction.putBytes();
      // For a write transaction, etcd evaluates the comparisons in a separate transaction.
      txns += comparisons > 1 ? 1 : 0;
      txns += transaction.puts() + transaction.deletes() + rangeOps > 1 ? 1 : 0;
    }

    Operations sum() {
      return new Operations(puts, deletes, ranges, txns, putBytes);
    }
  }
}
