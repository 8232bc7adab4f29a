package kontiki.orchestrator.apiserver.cache;

/**
 * The size of one or more objects, or a change of it.
 *
 * @param memoryBytes the estimated memory in the control plane
 * @param storedBytes the length of the JSON
 */
public record ObjectSize(long memoryBytes, long storedBytes) {
  public static final ObjectSize NONE = new ObjectSize(0, 0);

  /** What decoded copies in the controllers and the scheduler need besides the text. */
  private static final int STRUCT_BYTES = 128;

  private static final int VALUE_BYTES = 32;

  /** Returns the size of one object. Many small values cost far more than one long string. */
  public static ObjectSize of(byte[] json) {
    long total = json.length;
    boolean inString = false;
    for (int i = 0; i < json.length; i++) {
      switch (json[i]) {
        case '\\' -> i++;
        case '"' -> inString = !inString;
        case '{', '[' -> total += inString ? 0 : STRUCT_BYTES;
        case ',', ':' -> total += inString ? 0 : VALUE_BYTES;
        default -> {}
      }
    }
    return new ObjectSize(total, json.length);
  }

  public ObjectSize plus(ObjectSize other) {
    return new ObjectSize(memoryBytes + other.memoryBytes, storedBytes + other.storedBytes);
  }

  public ObjectSize minus(ObjectSize other) {
    return new ObjectSize(memoryBytes - other.memoryBytes, storedBytes - other.storedBytes);
  }
}
