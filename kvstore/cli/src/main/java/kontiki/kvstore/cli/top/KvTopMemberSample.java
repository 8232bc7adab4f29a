package kontiki.kvstore.cli.top;

import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.StatusResponse;

/**
 * The result of polling a member once.
 *
 * @param nanos the time of the poll, from {@link System#nanoTime}
 * @param cluster the member list as this member sees it
 */
record KvTopMemberSample(
    long nanos, StatusResponse status, MemberListResponse cluster, KvTopMetrics metrics) {}
