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
import kontiki.kvstore.api.pb.ResponseOp;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.cli.snapshot.KvHistoryHash;
import kontiki.kvstore.cli.snapshot.SnapshotStatus;

/**
 * Prints responses in one of etcdctl's output formats. Unless a format overrides a method, it
 * passes the response to {@link #message} or its rows to {@link #table}. Not thread-safe.
 */
public abstract class ResponsePrinter {

  /** The result of a health check. {@code error} is empty if the endpoint is healthy. */
  public record EndpointHealth(String endpoint, boolean healthy, Duration took, String error) {}

  public record EndpointStatus(String endpoint, StatusResponse status) {}

  public record EndpointHash(String endpoint, HashKVResponse hash) {}

  final KvOutputWriter out;

  ResponsePrinter(KvOutputWriter out) {
    this.out = out;
  }

  /** {@link EtcdctlOutputFormat#printer} rejects formats that cannot print a command's response. */
  void message(Message message) {
    throw new IllegalStateException(getClass().getSimpleName() + " cannot print messages");
  }

  void table(List<String> header, List<List<String>> rows) {
    throw new IllegalStateException(getClass().getSimpleName() + " cannot print tables");
  }

  public void get(RangeResponse response) {
    message(response);
  }

  public void put(PutResponse response) {
    message(response);
  }

  public void delete(DeleteRangeResponse response) {
    message(response);
  }

  public void txn(TxnResponse response) {
    message(response);
  }

  public void watch(WatchResponse response) {
    message(response);
  }

  public void grant(LeaseGrantResponse response) {
    message(response);
  }

  public void revoke(long lease, LeaseRevokeResponse response) {
    message(response);
  }

  public void keepAlive(LeaseKeepAliveResponse response) {
    message(response);
  }

  public void timeToLive(LeaseTimeToLiveResponse response, boolean keys) {
    message(response);
  }

  public void leases(LeaseLeasesResponse response) {
    message(response);
  }

  public void alarms(AlarmResponse response) {
    message(response);
  }

  public void members(MemberListResponse response) {
    message(response);
  }

  public void memberChange(MemberCommandOutput change) {
    message(change.response());
  }

  public void health(List<EndpointHealth> endpoints) {
    table(KvOutputRows.HEALTH, KvOutputRows.health(endpoints));
  }

  public void status(List<EndpointStatus> endpoints) {
    table(KvOutputRows.STATUS, KvOutputRows.status(endpoints));
  }

  public void hash(List<EndpointHash> endpoints) {
    table(KvOutputRows.HASH, KvOutputRows.hash(endpoints));
  }

  public void snapshot(SnapshotStatus snapshot) {
    table(KvOutputRows.SNAPSHOT, KvOutputRows.snapshot(snapshot));
  }

  public void hashKv(KvHistoryHash hash) {
    table(KvOutputRows.HASH_KV, KvOutputRows.hashKv(hash));
  }

  /**
   * Prints a response whose simple form is plain text, such as that of a user or role command.
   *
   * @param text the output for {@code -w simple}, without the final newline
   */
  public void auth(Message response, String text) {
    message(response);
  }

  /** Prints the response to one operation of a transaction. */
  final void operation(ResponseOp operation) {
    switch (operation.getResponseCase()) {
      case RESPONSE_RANGE -> get(operation.getResponseRange());
      case RESPONSE_PUT -> put(operation.getResponsePut());
      case RESPONSE_DELETE_RANGE -> delete(operation.getResponseDeleteRange());
      case RESPONSE_TXN -> txn(operation.getResponseTxn());
      case RESPONSE_NOT_SET -> {}
    }
  }
}
