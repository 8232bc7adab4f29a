package kontiki.orchestrator.api.schema;

/** How server-side apply merges a list (KEP-555, {@code x-kubernetes-list-type}). */
public enum ListType {
  /** The list is replaced as a whole. */
  ATOMIC,
  /** The items are distinct scalars, each owned separately. */
  SET,
  /** The items are objects, identified by their key fields. */
  MAP
}
