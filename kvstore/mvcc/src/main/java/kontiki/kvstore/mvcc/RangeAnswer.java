package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.ResponseHeader;

/**
 * Streams a serialized RangeResponse without buffering it. The size is measured from the index, and
 * {@link #writeTo} then reads the values in small batches. The store view stays open until this
 * object is closed. Must be used by one thread at a time.
 */
public final class RangeAnswer implements AutoCloseable {
  private static final int WRITE_BUFFER = 16 << 10;

  private final StoreView view;
  private final RangeRequest request;
  private final long maxBytes;
  private final RangeResponse totals;
  // The keys of the response, unless they need too much memory and must be selected again.
  private final List<IndexEntry> entries = new ArrayList<>();
  private long entryBytes;
  private long size;
  private long keys;
  private boolean taken;
  private boolean closed;

  private RangeAnswer(StoreView view, RangeRequest request, long maxBytes) {
    this.view = view;
    this.request = request;
    this.maxBytes = maxBytes;
    RangeScan.Totals found = view.scan(request).run(this::measure);
    this.totals = RangeResponse.newBuilder().setMore(found.more()).setCount(found.count()).build();
    size += CodedOutputStream.computeMessageSize(RangeResponse.HEADER_FIELD_NUMBER, header());
    size += totals.getSerializedSize();
  }

  /** Returns whether streaming pays off: the response to the request may have several keys. */
  public static boolean suits(StoreView view, RangeRequest request) {
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    return !range.isSingle() && !range.isEmpty() && !request.getCountOnly();
  }

  /**
   * Measures the response and prepares to write it.
   *
   * @param view retained until the response is closed
   * @param maxBytes the maximum response size
   * @throws RefusedException if the revision is compacted or in the future
   * @throws AnswerTooLargeException if the response would be larger
   */
  public static RangeAnswer of(StoreView view, RangeRequest request, long maxBytes) {
    if (!view.retain()) {
      throw new IllegalStateException("the store view is closed");
    }
    try {
      return new RangeAnswer(view, request, maxBytes);
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }

  private void measure(IndexEntry entry) {
    int bytes = entry.responseBytes(request.getKeysOnly());
    size += CodedOutputStream.computeTagSize(RangeResponse.KVS_FIELD_NUMBER);
    size += CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
    if (size > maxBytes) {
      throw new AnswerTooLargeException(maxBytes);
    }
    keys++;
    entryBytes += entry.key().size() + IndexEntry.OBJECT_BYTES;
    if (holdsEntries()) {
      entries.add(entry);
    } else {
      entries.clear();
    }
  }

  private boolean holdsEntries() {
    return entryBytes <= view.context().limits().sortBytes();
  }

  public ResponseHeader header() {
    return view.header();
  }

  /** Returns the number of bytes that {@link #writeTo} writes. */
  public int size() {
    return Math.toIntExact(size);
  }

  /** Returns the number of key-values in the response. */
  public long keys() {
    return keys;
  }

  public void writeTo(OutputStream target) throws IOException {
    CodedOutputStream out =
        CodedOutputStream.newInstance(target, (int) Math.min(size, WRITE_BUFFER));
    out.writeMessage(RangeResponse.HEADER_FIELD_NUMBER, header());
    ValueLoader values =
        new ValueLoader(view.engine(), (_, stored) -> write(out, stored.encodedKeyValue()));
    Consumer<IndexEntry> writer =
        request.getKeysOnly() ? entry -> write(out, entry.keyOnly().toByteString()) : values::add;
    try {
      if (holdsEntries()) {
        entries.forEach(writer);
      } else {
        var _ = view.scan(request).run(writer);
      }
      values.finish();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    totals.writeTo(out);
    out.flush();
    if (out.getTotalBytesWritten() != size) {
      throw new IllegalStateException(
          "a range response was measured as %d bytes, but %d were written"
              .formatted(size, out.getTotalBytesWritten()));
    }
  }

  private static void write(CodedOutputStream out, ByteString keyValue) {
    try {
      out.writeBytes(RangeResponse.KVS_FIELD_NUMBER, keyValue);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Transfers ownership to the code that writes the response, which must then close it. */
  public RangeAnswer take() {
    taken = true;
    return this;
  }

  /** Closes the response if it was never taken for writing, as when the client has disconnected. */
  public void closeUnlessTaken() {
    if (!taken) {
      close();
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      view.close();
    }
  }
}
