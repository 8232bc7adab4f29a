package kontiki.orchestrator.apiserver.http;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.cache.CachedObject;

/** Estimates the heap, in bytes, that it takes to send objects of a type in a format. */
record ResponseMemoryEstimator(ResourceType type, ResponseFormat format) {
  /** A read from the datastore holds the response, the value, and the JSON with its version. */
  private static final int READ_COPIES = 3;

  /** The buffers of {@link BufferedResponseBody}, and of its compressor. */
  private static final long MAX_BUFFER_BYTES = 3L * BufferedResponseBody.GZIP_THRESHOLD_BYTES;

  private static final int BYTES_PER_ITEM = 64;

  long ofGet(CachedObject object) {
    return (long) READ_COPIES * object.size() + ofItem(object);
  }

  /** An item of a list or watch is either copied from the cache, or decoded and encoded again. */
  long ofItem(CachedObject object) {
    return format.equals(ResponseFormat.PLAIN) && ResponseWriter.isStoredVersion(object, type)
        ? 0
        : object.estimatedSize().memoryBytes() + (long) READ_COPIES * object.size();
  }

  /** Items are encoded one at a time, except for those that a webhook converts. */
  long ofList(List<CachedObject> items) {
    long largest = 0;
    long total = 0;
    long uncached = 0;
    long converted = 0;
    for (CachedObject item : items) {
      long bytes = ofItem(item);
      largest = Math.max(largest, bytes);
      total += item.size();
      uncached += item.isCached() ? 0 : item.size();
      converted += type.builtin() || ResponseWriter.isStoredVersion(item, type) ? 0 : bytes;
    }
    return largest
        + uncached
        + Math.min(converted, 2 * ListWriter.CONVERSION_BATCH_BYTES)
        + Math.min(2 * total, MAX_BUFFER_BYTES)
        + (long) BYTES_PER_ITEM * items.size();
  }
}
