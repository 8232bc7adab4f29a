package kontiki.kvstore.server.takeover;

import java.nio.file.Path;
import kontiki.kvstore.server.EtcdMemberStartException;

/**
 * Errors that explain why an etcd data directory cannot be migrated and what to do instead. The
 * directory is unchanged in every case.
 */
final class MigrationErrors {
  private MigrationErrors() {}

  private static EtcdMemberStartException of(Path root, String reason, String advice) {
    return new EtcdMemberStartException(
        "the etcd data directory " + root + " was not migrated: " + reason + ". " + advice);
  }

  /** The reason must include the file name. */
  static EtcdMemberStartException damaged(Path root, String reason) {
    return of(
        root,
        reason,
        "Nothing in it was changed. If etcd still starts on it, start it, stop it and try again."
            + " Otherwise restore a snapshot: kontiki kv snapshot restore FILE, or restore the"
            + " database without the latest writes: kontiki kv snapshot restore "
            + root.resolve("member/snap/db")
            + " --skip-hash-check");
  }

  static EtcdMemberStartException etcdRunning(Path root, Path file) {
    return of(root, "another process has locked " + file, "Stop etcd first");
  }

  static EtcdMemberStartException missingLog(Path root, Path missing) {
    return of(
        root,
        "it has no log in " + missing,
        "If etcd ran with --wal-dir, pass the same flag. Otherwise restore"
            + " its database: kontiki kv snapshot restore "
            + root.resolve("member/snap/db")
            + " --skip-hash-check");
  }

  static EtcdMemberStartException schemaTooNew(Path root, EtcdBackendInfo database) {
    return of(
        root,
        database.file()
            + " has the schema of etcd "
            + database.version()
            + ", but the newest supported is 3.7",
        "Convert it first: etcdutl migrate --data-dir " + root + " --target-version 3.7");
  }

  static EtcdMemberStartException hasV2Keys(Path root, String key) {
    return of(
        root,
        "it has etcd v2 keys, such as " + key + ", which this store does not support",
        "Restart etcd and delete them, or copy them with etcdctl 3.4's migrate. To keep only the v3"
            + " data: kontiki kv snapshot restore "
            + root.resolve("member/snap/db")
            + " --skip-hash-check");
  }

  static EtcdMemberStartException memberRemoved(Path root) {
    return of(
        root,
        "this member was removed from its cluster, or never joined it",
        "Use an empty --data-dir to start from scratch");
  }

  /**
   * @param members the cluster size
   */
  static EtcdMemberStartException multipleMembers(Path root, int members) {
    return of(
        root,
        "its cluster has "
            + members
            + " members, and no single one is guaranteed to have every write",
        "Restart etcd on all of them, remove all members but one (etcdctl member remove), stop etcd"
            + " on that one and retry; then add the others back (kontiki kv member add). If the"
            + " others are lost, start with --force-new-cluster");
  }

  static EtcdMemberStartException conflictingData(Path root, Path wal, boolean migratedBefore) {
    return new EtcdMemberStartException(
        "the data directory "
            + root
            + " has data from both this store and etcd, "
            + (migratedBefore
                ? "which has run on it again since the migration"
                : "and neither was derived from the other")
            + ": cannot tell which is current. To keep this store's data, move "
            + (wal.startsWith(root.resolve("member")) ? wal : wal.resolve("*.wal"))
            + " and "
            + root.resolve("member/snap")
            + " elsewhere; to migrate etcd's, move them to member/wal and member/snap of a new"
            + " directory and pass that as --data-dir");
  }
}
