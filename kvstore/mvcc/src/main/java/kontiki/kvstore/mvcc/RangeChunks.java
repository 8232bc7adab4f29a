package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import kontiki.kvstore.api.KeyRange;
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
  private final VersionIterator scan;
  private final long limit;
  private long read;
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
      StoreState state = view.state();
      RangeExecutor.checkRevision(state, request.getRevision());
      long at = request.getRevision();
      KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
      this.scan =
          VersionIterator.open(
              view.engine(),
              range.isEmpty() ? KeyRange.single(ByteString.EMPTY) : range,
              at <= 0 || at == state.revision() ? VersionIterator.HEAD : at);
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
    long bytes = 0;
    while (read < limit && bytes < chunkBytes) {
      if (!scan.next()) {
        return lastChunk(chunk, read);
      }
      read++;
      ByteString kv = scan.version().encodedKeyValue(request.getKeysOnly());
      bytes += kv.size();
      chunk.addKvs(kv);
    }
    if (read < limit) {
      return chunk.build();
    }
    long count = read;
    while (scan.next()) {
      count++;
    }
    return lastChunk(chunk, count);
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
