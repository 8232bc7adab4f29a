package kontiki.kvstore.mvcc;

import kontiki.kvstore.api.pb.ResponseHeader;

/** The cluster ID and member ID in every response header of this member. */
public record HeaderIds(long clusterId, long memberId) {
  public ResponseHeader header(long revision, long term) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId)
        .setRevision(revision)
        .setRaftTerm(term)
        .build();
  }
}
