package kontiki.orchestrator.api.tree;

/**
 * Size limits for parsing a document.
 *
 * @param depth the maximum nesting depth of objects and lists
 * @param bytes the maximum document size in bytes
 * @param keys the maximum total number of object keys and list items
 */
public record JsonLimits(int depth, long bytes, long keys) {
  /** Limits for request bodies: 3 MiB, as in kube-apiserver, and a nesting depth of 500. */
  public static final JsonLimits REQUEST = new JsonLimits(500, 3L << 20, 1_000_000);

  /**
   * Limits for documents written by other cluster components, including lists. These nest deeper
   * than the original requests, because managedFields repeats an object's fields at a deeper level
   * and a list wraps whole objects.
   */
  public static final JsonLimits TRUSTED =
      new JsonLimits(REQUEST.depth() + 50, 1L << 30, Long.MAX_VALUE);
}
