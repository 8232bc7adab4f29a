package kontiki.kvstore.server.parity;

import java.util.EnumMap;
import java.util.Map;
import kontiki.kvstore.api.EtcdError;

/** The etcd errors that no checklist request triggers, each with the reason. */
final class UncoveredErrors {
  private static final String DOWNGRADE = "downgrades are not supported";
  private static final String TRANSIENT = "depends on timing that a script cannot control";
  private static final String UNUSED = "never returned to a client";

  static final Map<EtcdError, String> REASONS =
      new EnumMap<>(
          Map.ofEntries(
              Map.entry(EtcdError.INVALID_CLIENT_API_VERSION, UNUSED),
              Map.entry(EtcdError.WATCH_CANCELED, UNUSED),
              Map.entry(EtcdError.CLUSTER_ID_MISMATCH, UNUSED),
              Map.entry(EtcdError.NOT_CAPABLE, UNUSED),
              Map.entry(EtcdError.MEMBER_EXIST, "clients do not choose member IDs"),
              Map.entry(
                  EtcdError.MEMBER_NOT_ENOUGH_STARTED,
                  "needs several members that have never started"),
              Map.entry(
                  EtcdError.REQUEST_TOO_MANY_REQUESTS, "`ProposerTest.rejectsRequestsBeyondLimit`"),
              Map.entry(
                  EtcdError.PASSWORD_TOO_LONG, "`AuthParityTest.isAsStrictAsNewerEtcdReleases`"),
              Map.entry(EtcdError.VERIFY_ONLY, "`JwtTokenProviderTest`"),
              Map.entry(
                  EtcdError.AUTH_OLD_REVISION,
                  "`AuthClusterTest.jwtSurvivesRestartButNotAuthChange`"),
              Map.entry(
                  EtcdError.NOT_SUPPORTED_FOR_LEARNER,
                  "`MembershipTest.learnerReplicatesAndIsPromoted`"),
              Map.entry(EtcdError.LEADER_CHANGED, TRANSIENT),
              Map.entry(EtcdError.STOPPED, TRANSIENT),
              Map.entry(
                  EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL,
                  "returned as `etcdserver: request timed out`"),
              Map.entry(
                  EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST,
                  "returned as `etcdserver: request timed out`"),
              Map.entry(
                  EtcdError.TIMEOUT_WAIT_APPLIED_INDEX,
                  "returned as `etcdserver: request timed out`"),
              Map.entry(EtcdError.CLUSTER_VERSION_UNAVAILABLE, DOWNGRADE),
              Map.entry(EtcdError.DOWNGRADE_IN_PROCESS, DOWNGRADE),
              Map.entry(EtcdError.NO_INFLIGHT_DOWNGRADE, DOWNGRADE),
              Map.entry(EtcdError.CANCELED, "the client has disconnected"),
              Map.entry(EtcdError.DEADLINE_EXCEEDED, "raised by the client"),
              Map.entry(EtcdError.NO_SPACE_TO_DELETE, "only in Kontiki; etcd exits on a full disk"),
              Map.entry(EtcdError.REVISION_TOO_LARGE, "only in Kontiki; etcd has no such limit"),
              Map.entry(EtcdError.TXN_ANSWER_TOO_LARGE, "only in Kontiki; etcd has no such limit"),
              Map.entry(
                  EtcdError.DELETE_ANSWER_TOO_LARGE, "only in Kontiki; etcd has no such limit")));

  private UncoveredErrors() {}
}
