package kontiki.kvstore.server.parity;

/** Fields that are not compared, because they depend on the server or on the time. */
final class IgnoredFields {
  /** The status fields that describe the server itself. {@link MaintenanceChecks} checks them. */
  static final String[] STATUS = {
    "version",
    "storageVersion",
    "dbSize",
    "dbSizeInUse",
    "dbSizeQuota",
    "downgradeInfo",
    "leader",
    "raftIndex",
    "raftAppliedIndex",
    "raftTerm"
  };

  private IgnoredFields() {}
}
