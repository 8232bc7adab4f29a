package kontiki.kvstore.api;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;

/** Measures keys and their values by reading them in pages, because etcd reports no sizes. */
public final class RangeSize {
  /** Bounds a response to about 75 MiB, with etcd's default limit for a value. */
  private static final int KEYS_PER_PAGE = 50;

  private RangeSize() {}

  /**
   * Returns the bytes of the current keys and values in the ranges, without their history.
   *
   * @param read sends one request
   * @return empty if a request fails, or if pages are left after the timeout
   */
  public static OptionalLong measure(
      List<KeyRange> ranges, Function<RangeRequest, RangeResponse> read, Duration timeout) {
    long start = System.nanoTime();
    long bytes = 0;
    for (KeyRange range : ranges) {
      var request =
          RangeRequest.newBuilder()
              .setKey(range.key())
              .setRangeEnd(range.end())
              .setLimit(KEYS_PER_PAGE);
      for (boolean hasMore = true; hasMore; ) {
        if (System.nanoTime() - start >= timeout.toNanos()) {
          return OptionalLong.empty();
        }
        RangeResponse page;
        try {
          page = read.apply(request.build());
        } catch (StatusRuntimeException unreadable) {
          // Keys that cannot be measured must still be deletable.
          return OptionalLong.empty();
        }
        for (KeyValue entry : page.getKvsList()) {
          bytes += entry.getKey().size() + entry.getValue().size();
          request.setKey(entry.getKey().concat(KeyRange.ZERO));
        }
        hasMore = page.getMore();
      }
    }
    return OptionalLong.of(bytes);
  }
}
