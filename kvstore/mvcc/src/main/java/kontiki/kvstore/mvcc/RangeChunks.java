package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import kontiki.kvstore.api.pb.EncodedRangeResponse;
import kontiki.kvstore.api.pb.RangeRequest;

/**
 * Splits a range response into chunks of bounded size, which together equal the result of {@link
 * StoreView#range}. As in etcd, only the last chunk has the header, the count and {@code more}.
 * Holds a store view until closed, so concurrent writes and compactions are not visible. Must be
 * used by one thread at a time.
 */
public final class RangeChunks implements AutoCloseable {
  private final StoreView view;
  private final RangeRequest request;
  private final int chunkBytes;
  private final RangeScan range;
  private final IndexIterator scan;
  private final long limit;
  private long read;
  private ByteString last = ByteString.EMPTY;
  private boolean finished;

  /**
   * Starts reading a range.
   *
   * @param view owned by this object from now on
   * @param request must not have a sort order or revision filters
   * @param chunkBytes the size at which a chunk is cut; a single key-value may exceed it
   * @throws RefusedException if the revision is compacted or in the future
   */
  public RangeChunks(StoreView view, RangeRequest request, int chunkBytes) {
    this.view = view;
    this.request = request;
    this.chunkBytes = chunkBytes;
    this.limit =
        request.getCountOnly() ? 0 : request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    try {
      this.range = view.scan(request);
      this.scan = range.iterator();
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }

  public boolean hasNext() {
    return !finished;
  }

  /** Returns the next chunk. Call only while {@link #hasNext} returns true. */
  public EncodedRangeResponse next() {
    EncodedRangeResponse.Builder chunk = EncodedRangeResponse.newBuilder();
    ValueLoader values =
        new ValueLoader(view.engine(), (_, stored) -> chunk.addKvs(stored.encodedKeyValue()));
    long bytes = 0;
    IndexEntry entry;
    while (read < limit && bytes < chunkBytes && (entry = scan.next()) != null) {
      read++;
      last = entry.key();
      bytes += entry.responseBytes(request.getKeysOnly());
      if (request.getKeysOnly()) {
        chunk.addKvs(entry.keyOnly().toByteString());
      } else {
        values.add(entry);
      }
    }
    values.finish();
    boolean isFull = read < limit && bytes >= chunkBytes;
    return isFull ? chunk.build() : lastChunk(chunk, read + range.countRest(scan, read, last));
  }

  private EncodedRangeResponse lastChunk(EncodedRangeResponse.Builder chunk, long count) {
    finished = true;
    return chunk
        .setHeader(view.header())
        .setCount(count)
        .setMore(!request.getCountOnly() && count > read)
        .build();
  }

  @Override
  public void close() {
    finished = true;
    scan.close();
    view.close();
  }
}
