package kontiki.orchestrator.apiserver.cache;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The size of one or more objects, or a change of it.
 *
 * @param memoryBytes the estimated memory of one fully decoded copy, which namespaces are limited
 *     by
 * @param storedBytes the length of the JSON
 * @param heapBytes the estimated memory that the control plane keeps: the JSON in the watch cache,
 *     the part that informers decode, and the {@link CompiledSize}
 */
public record ObjectSize(long memoryBytes, long storedBytes, long heapBytes) {
  public static final ObjectSize NONE = new ObjectSize(0, 0, 0);

  /** What decoded copies in the controllers and the scheduler need besides the text. */
  private static final int STRUCT_BYTES = 128;

  /** The least that a key, a value or a list item adds. */
  public static final int VALUE_BYTES = 32;

  /** The key, the map entry and the fields of a {@link CachedObject}. */
  private static final int CACHE_ENTRY_BYTES = 384;

  private static final int MAX_DEPTH = JsonLimits.TRUSTED.depth();
  private static final byte[] MANAGED_FIELDS =
      "\"managedFields\":[".getBytes(StandardCharsets.US_ASCII);
  private static final Set<String> BUILT_IN_GROUPS = Set.copyOf(ResourceCatalog.builtin().groups());

  /** Returns the size of one object. Many small values cost far more than one long string. */
  public static ObjectSize of(String key, byte[] json) {
    Scan scan = new Scan(json);
    // The garbage collector caches the metadata of custom resources, and no informer has Events.
    long decodedBytes =
        key.startsWith(WatchCacheUpdater.EVENTS)
            ? 0
            : (isBuiltIn(key) ? scan.total : scan.untilEndOfMetadata) - scan.managedFields;
    // Java stores a string with two bytes for each character, if one character needs that.
    long wideBytes = scan.isAscii ? 0 : Math.min(json.length, decodedBytes);
    return new ObjectSize(
        scan.total,
        json.length,
        CACHE_ENTRY_BYTES + json.length + decodedBytes + wideBytes + CompiledSize.of(key, json));
  }

  /** Returns the {@link #memoryBytes} of any document, which need not be valid. */
  public static long memoryOf(byte[] json) {
    return new Scan(json).total;
  }

  /** Returns about the {@link #memoryBytes} that a tree would have as JSON. */
  public static long memoryOfTree(@Nullable Object value) {
    long total = VALUE_BYTES;
    if (value instanceof String text) {
      total += text.length();
    } else if (value instanceof JsonObject object) {
      total += STRUCT_BYTES;
      for (int i = 0; i < object.size(); i++) {
        total += memoryOfTree(object.keyAt(i)) + memoryOfTree(object.valueAt(i));
      }
    } else if (value instanceof JsonArray items) {
      total += STRUCT_BYTES;
      for (Object item : items) {
        total += memoryOfTree(item);
      }
    }
    return total;
  }

  private static boolean isBuiltIn(String key) {
    int from = WatchCacheUpdater.ROOT.length();
    int to = key.indexOf('/', from);
    return to < 0
        || key.startsWith("core/", from)
        || BUILT_IN_GROUPS.contains(key.substring(from, to));
  }

  /** The estimated memory of a document and its parts. Metadata is a stored object's first map. */
  private static final class Scan {
    long total;
    long untilEndOfMetadata;
    long managedFields;
    boolean isAscii = true;

    Scan(byte[] json) {
      long structure = 0;
      long managedFieldsStart = -1;
      int depth = 0;
      // The parser fails at a greater depth, so it allocates nothing for the rest.
      for (int i = 0; i < json.length && depth <= MAX_DEPTH; i++) {
        switch (json[i]) {
          case '"' -> i = endOfString(json, i + 1);
          case ',', ':' -> structure += VALUE_BYTES;
          case '{', '[' -> {
            if (++depth == 3 && untilEndOfMetadata == 0 && opensManagedFields(json, i)) {
              managedFieldsStart = i + structure;
            }
            structure += STRUCT_BYTES;
          }
          case '}', ']' -> {
            if (--depth == 2 && managedFieldsStart >= 0 && managedFields == 0) {
              managedFields = i + structure - managedFieldsStart;
            } else if (depth == 1 && untilEndOfMetadata == 0) {
              untilEndOfMetadata = i + structure;
            }
          }
          default -> {}
        }
      }
      total = json.length + structure;
    }

    private int endOfString(byte[] json, int from) {
      int allBits = 0;
      int end = from;
      while (end < json.length && json[end] != '"') {
        allBits |= json[end];
        end += json[end] == '\\' ? 2 : 1;
      }
      isAscii &= allBits >= 0;
      return end;
    }

    private static boolean opensManagedFields(byte[] json, int bracket) {
      int from = bracket + 1 - MANAGED_FIELDS.length;
      return from >= 0
          && Arrays.equals(json, from, bracket + 1, MANAGED_FIELDS, 0, MANAGED_FIELDS.length);
    }
  }

  public ObjectSize plus(ObjectSize other) {
    return new ObjectSize(
        memoryBytes + other.memoryBytes,
        storedBytes + other.storedBytes,
        heapBytes + other.heapBytes);
  }

  public ObjectSize minus(ObjectSize other) {
    return new ObjectSize(
        memoryBytes - other.memoryBytes,
        storedBytes - other.storedBytes,
        heapBytes - other.heapBytes);
  }
}
