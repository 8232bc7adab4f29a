package kontiki.node.setup.maintenance.backup;

/**
 * The volumes that a backup copies, or that a restore needs.
 *
 * @param namespace empty for all
 * @param claim the name of one PVC in the namespace; empty for all
 */
public record BackupScope(String namespace, String claim) {
  public static final BackupScope ALL = new BackupScope("", "");

  /** Parses what {@link #toString} returns. */
  static BackupScope parse(String text) {
    String[] parts = text.split("/", 2);
    return new BackupScope(parts[0], parts.length > 1 ? parts[1] : "");
  }

  public boolean isAll() {
    return namespace.isEmpty();
  }

  public boolean includes(BackupScope other) {
    return isAll()
        || (namespace.equals(other.namespace) && (claim.isEmpty() || claim.equals(other.claim)));
  }

  /**
   * Returns whether a volume belongs to this scope.
   *
   * @param key NAMESPACE/NAME of a PVC, or the name of a PV that has none
   */
  public boolean includesClaim(String key) {
    return isAll() || (key.contains("/") && includes(parse(key)));
  }

  /** Returns NAMESPACE/NAME, NAMESPACE or an empty string. */
  @Override
  public String toString() {
    return claim.isEmpty() ? namespace : namespace + "/" + claim;
  }
}
