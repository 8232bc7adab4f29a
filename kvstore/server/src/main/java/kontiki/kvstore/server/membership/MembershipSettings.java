package kontiki.kvstore.server.membership;

import java.time.Duration;

/**
 * How a member handles changes of the cluster's membership.
 *
 * @param maxLearners the number of learners that the cluster may have while this member leads it
 * @param promoteLearners whether to promote learners automatically while this member is the leader
 * @param strictCheck whether to reject changes that could cost the quorum
 * @param healthInterval how long after its start a member rejects changes, if the check is strict
 * @param forceNewCluster whether to remove all other members at startup
 */
public record MembershipSettings(
    int maxLearners,
    boolean promoteLearners,
    boolean strictCheck,
    Duration healthInterval,
    boolean forceNewCluster) {
  /** etcd's defaults, except that changes are accepted immediately after the start. */
  public static final MembershipSettings DEFAULT =
      new MembershipSettings(1, false, true, Duration.ZERO, false);
}
