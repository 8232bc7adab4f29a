package kontiki.kvstore.mvcc;

/** The four key spaces of an {@link Engine}. Keys are ordered as unsigned bytes in each. */
public enum Table {
  /** Everything except user keys: {@link StoreState}, leases, members, alarms, users and roles. */
  META,
  /** Maps each user key to its latest {@link StoredVersion}. Deleted keys are absent. */
  LATEST,
  /** Maps each {@link Revision} to the {@link StoredVersion} it wrote, a put or a tombstone. */
  HISTORY,
  /**
   * Maps the {@link MvccOldVersionKey} of each superseded version in HISTORY to the revision of its
   * successor.
   */
  SUPERSEDED
}
