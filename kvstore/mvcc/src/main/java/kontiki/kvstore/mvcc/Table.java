package kontiki.kvstore.mvcc;

/** The four key spaces of an {@link Engine}. Keys are ordered as unsigned bytes in each. */
public enum Table {
  /** Everything except user keys: {@link StoreState}, leases, members, alarms, users and roles. */
  META,
  /** Maps each user key to the {@link IndexEntry} of its latest version, unless it is deleted. */
  LATEST,
  /** Maps each {@link Revision} to its {@link StoredVersion}. No other table has values. */
  HISTORY,
  /**
   * Maps the {@link MvccOldVersionKey} of each superseded version in HISTORY to the revision of its
   * successor, followed by its own {@link IndexEntry}.
   */
  SUPERSEDED
}
