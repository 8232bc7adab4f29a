package kontiki.orchestrator.api.schema;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The merge strategy of a value.
 *
 * @param listType how server-side apply merges a list
 * @param listKeys the key fields of a list of type map
 * @param atomic whether server-side apply replaces a struct or map as a whole
 * @param patchStrategies the strategic merge patch strategies: any of {@code merge}, {@code
 *     replace} and {@code retainKeys}
 * @param patchKey the merge key that identifies list items in a strategic merge patch
 */
public record Merge(
    ListType listType,
    List<String> listKeys,
    boolean atomic,
    Set<String> patchStrategies,
    @Nullable String patchKey) {
  /** The default: lists are replaced as a whole, and structs and maps are merged. */
  public static final Merge PLAIN = new Merge(ListType.ATOMIC, List.of(), false, Set.of(), null);

  /** Atomic: the value is replaced as a whole, regardless of its type. */
  public static final Merge WHOLE = new Merge(ListType.ATOMIC, List.of(), true, Set.of(), null);

  public Merge {
    listKeys = List.copyOf(listKeys);
    patchStrategies = Set.copyOf(patchStrategies);
  }

  public boolean patchMerges() {
    return patchStrategies.contains("merge");
  }

  public boolean patchRetainsKeys() {
    return patchStrategies.contains("retainKeys");
  }
}
