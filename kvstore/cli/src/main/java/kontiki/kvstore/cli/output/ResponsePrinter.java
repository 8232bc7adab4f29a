package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.pb.AlarmResponse;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.HashKVResponse;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseLeasesResponse;
import kontiki.kvstore.api.pb.LeaseRevokeResponse;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.cli.snapshot.KvHistoryHash;
import kontiki.kvstore.cli.snapshot.SnapshotStatus;

/** Prints responses in one of etcdctl's output formats. Not thread-safe. */
public interface ResponsePrinter {

  /** The result of a health check. {@code error} is empty if the endpoint is healthy. */
  record EndpointHealth(String endpoint, boolean healthy, Duration took, String error) {}

  record EndpointStatus(String endpoint, StatusResponse status) {}

  record EndpointHash(String endpoint, HashKVResponse hash) {}

  void get(RangeResponse response);

  void put(PutResponse response);

  void delete(DeleteRangeResponse response);

  void txn(TxnResponse response);

  void watch(WatchResponse response);

  void grant(LeaseGrantResponse response);

  void revoke(long lease, LeaseRevokeResponse response);

  void keepAlive(LeaseKeepAliveResponse response);

  void timeToLive(LeaseTimeToLiveResponse response, boolean keys);

  void leases(LeaseLeasesResponse response);

  void alarms(AlarmResponse response);

  void members(MemberListResponse response);

  void memberChange(MemberCommandOutput change);

  void health(List<EndpointHealth> endpoints);

  void status(List<EndpointStatus> endpoints);

  void hash(List<EndpointHash> endpoints);

  void snapshot(SnapshotStatus snapshot);

  void hashKv(KvHistoryHash hash);

  /**
   * Prints a response whose simple form is plain text, such as that of a user or role command.
   *
   * @param text the output for {@code -w simple}, without the final newline
   */
  void auth(Message response, String text);
}
