package kontiki.kvstore.server;

import java.time.Duration;
import kontiki.kvstore.server.membership.MembershipSettings;
import picocli.CommandLine.Option;

/** Flags for membership changes and for recovery from a lost quorum. */
final class MembershipOptions {
  /** As in etcd. */
  private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(5);

  @Option(
      names = "--force-new-cluster",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Recover from a lost quorum: keep this member's data and permanently remove all other"
              + " members. Ignored if the previous start had it too.")
  boolean forceNewCluster;

  @Option(
      names = "--max-learners",
      paramLabel = "N",
      description = "Maximum number of learners in the cluster. Default: 1")
  int maxLearners = MembershipSettings.DEFAULT.maxLearners();

  @Option(
      names = "--auto-promote-learners",
      arity = "0..1",
      fallbackValue = "true",
      description = {
        "While this member is the leader, automatically promote a learner that has kept up",
        "for 5 s. Not an etcd flag."
      })
  boolean promoteLearners;

  @Option(
      names = "--strict-reconfig-check",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = "Reject membership changes that could cost the quorum. Default: true")
  boolean strictCheck = true;

  /**
   * @throws EtcdMemberStartException if an option is invalid
   */
  MembershipSettings settings() {
    if (maxLearners < 0) {
      throw new EtcdMemberStartException("--max-learners must not be negative");
    }
    return new MembershipSettings(
        maxLearners, promoteLearners, strictCheck, HEALTH_INTERVAL, forceNewCluster);
  }
}
