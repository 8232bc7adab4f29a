package kontiki.kvstore.server.parity;

import java.util.EnumMap;
import java.util.Map;
import kontiki.kvstore.api.EtcdError;

/** The etcd errors that no checklist request triggers, each with the reason. */
final class UncoveredErrors {
  private static final String DOWNGRADE = "there is one storage format, and so no downgrade";
  private static final String TRANSIENT = "a member says it in a moment that no script can hit";
  private static final String UNUSED = "no server says it to a client";

  static final Map<EtcdError, String> REASONS =
      new EnumMap<>(
          Map.ofEntries(
              Map.entry(EtcdError.INVALID_CLIENT_API_VERSION, UNUSED),
              Map.entry(EtcdError.WATCH_CANCELED, UNUSED),
              Map.entry(EtcdError.CLUSTER_ID_MISMATCH, UNUSED),
              Map.entry(EtcdError.NOT_CAPABLE, UNUSED),
              Map.entry(EtcdError.MEMBER_EXIST, "members choose their ids, not clients"),
              Map.entry(
                  EtcdError.MEMBER_NOT_ENOUGH_STARTED,
                  "it takes several members that have never started"),
              Map.entry(
                  EtcdError.REQUEST_TOO_MANY_REQUESTS, "`ProposerTest.moreThanTheBoundIsRefused`"),
              Map.entry(EtcdError.PASSWORD_TOO_LONG, "`AuthParityTest.laterEtcdsAreStricter`"),
              Map.entry(EtcdError.VERIFY_ONLY, "`JwtTokensTest`"),
              Map.entry(
                  EtcdError.AUTH_OLD_REVISION,
                  "`AuthClusterTest.aSignedTokenOutlivesTheMemberAndNoChangeOfUsers`"),
              Map.entry(
                  EtcdError.NOT_SUPPORTED_FOR_LEARNER,
                  "`MembershipTest.aLearnerFollowsAndIsPromoted`"),
              Map.entry(EtcdError.LEADER_CHANGED, TRANSIENT),
              Map.entry(EtcdError.STOPPED, TRANSIENT),
              Map.entry(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL, "said as `TIMEOUT`"),
              Map.entry(EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST, "said as `TIMEOUT`"),
              Map.entry(EtcdError.TIMEOUT_WAIT_APPLIED_INDEX, "said as `TIMEOUT`"),
              Map.entry(EtcdError.CLUSTER_VERSION_UNAVAILABLE, DOWNGRADE),
              Map.entry(EtcdError.DOWNGRADE_IN_PROCESS, DOWNGRADE),
              Map.entry(EtcdError.NO_INFLIGHT_DOWNGRADE, DOWNGRADE),
              Map.entry(EtcdError.CANCELED, "the client has gone"),
              Map.entry(EtcdError.DEADLINE_EXCEEDED, "the client says it itself"),
              Map.entry(EtcdError.TXN_ANSWER_TOO_LARGE, "this store's own: etcd has no bound"),
              Map.entry(EtcdError.DELETE_ANSWER_TOO_LARGE, "this store's own: etcd has no bound")));

  private UncoveredErrors() {}
}
