package kontiki.kvstore.server.auth;

import java.util.Set;

/**
 * The access that an RPC requires before it reaches its service while auth is enabled, as in etcd
 * since 3.6.9. Unlisted RPCs require root, so a forgotten RPC is never left open.
 */
enum RequiredAccess {
  /** No check here: the service authorizes the keys, users or roles in the request. */
  CHECKED_BY_SERVICE,
  USER,
  ROOT;

  private static final Set<String> SERVICE_CHECKED_METHODS =
      Set.of(
          "etcdserverpb.KV/Range",
          "etcdserverpb.KV/RangeStream",
          "etcdserverpb.KV/Put",
          "etcdserverpb.KV/DeleteRange",
          "etcdserverpb.KV/Txn",
          "etcdserverpb.Watch/Watch",
          "etcdserverpb.Lease/LeaseKeepAlive",
          "v3lockpb.Lock/Unlock",
          "v3electionpb.Election/Leader",
          "v3electionpb.Election/Observe",
          "v3electionpb.Election/Resign");

  private static final Set<String> USER_METHODS =
      Set.of(
          "etcdserverpb.Maintenance/Status",
          "etcdserverpb.Maintenance/Alarm",
          "etcdserverpb.Cluster/MemberList",
          "etcdserverpb.Lease/LeaseGrant",
          "etcdserverpb.Lease/LeaseRevoke",
          "etcdserverpb.Lease/LeaseTimeToLive",
          "etcdserverpb.Lease/LeaseLeases",
          // These grant a lease if the caller has none.
          "v3lockpb.Lock/Lock",
          "v3electionpb.Election/Campaign",
          "v3electionpb.Election/Proclaim");

  /** Takes the full method name, such as {@code etcdserverpb.KV/Range}. */
  static RequiredAccess of(String method) {
    if (USER_METHODS.contains(method)) {
      return USER;
    }
    boolean checkedByService =
        SERVICE_CHECKED_METHODS.contains(method)
            || method.startsWith("etcdserverpb.Auth/")
            || method.startsWith("grpc.health.v1.Health/");
    return checkedByService ? CHECKED_BY_SERVICE : ROOT;
  }
}
