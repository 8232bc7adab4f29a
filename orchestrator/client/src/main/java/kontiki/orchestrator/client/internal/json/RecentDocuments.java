package kontiki.orchestrator.client.internal.json;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the latest documents were decoded to, so that informers of one process that
 * receive the same watch event decode it once. Retains at most 2 MB of JSON.
 *
 * <p>Thread-safe without locks: entries are immutable, and a race only loses one.
 */
public final class RecentDocuments {
  static final int MAX_DOCUMENT_BYTES = 8 << 10;
  private static final int SLOTS = 256;

  private final @Nullable Entry[] slots = new Entry[SLOTS];

  private record Entry(ByteBuffer json, Class<?> type, Object value) {}

  /** Returns the value of an equal document, or decodes this one. Neither may be modified later. */
  public <T> T get(byte[] json, Class<T> type, Supplier<T> decode) {
    if (json.length > MAX_DOCUMENT_BYTES) {
      return decode.get();
    }
    CRC32C checksum = new CRC32C();
    checksum.update(json);
    int slot = (int) (checksum.getValue() % SLOTS);
    Entry known = slots[slot];
    if (known != null && known.type == type && known.json.equals(ByteBuffer.wrap(json))) {
      return type.cast(known.value);
    }
    T value = decode.get();
    slots[slot] = new Entry(ByteBuffer.wrap(json), type, value);
    return value;
  }
}
