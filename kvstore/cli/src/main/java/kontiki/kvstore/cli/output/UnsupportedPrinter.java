package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;
import java.util.List;
import kontiki.kvstore.api.pb.AlarmResponse;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseLeasesResponse;
import kontiki.kvstore.api.pb.LeaseRevokeResponse;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.snapshot.KvHistoryHash;
import kontiki.kvstore.cli.snapshot.SnapshotStatus;

/** Base class for formats that support only some responses. Methods throw unless overridden. */
abstract class UnsupportedPrinter implements ResponsePrinter {
  private final String format;

  UnsupportedPrinter(String format) {
    this.format = format;
  }

  private KvCommandException unsupported() {
    return new KvCommandException(
        KvCommandException.ExitCode.BAD_FEATURE, format + " not supported as output format");
  }

  @Override
  public void get(RangeResponse response) {
    throw unsupported();
  }

  @Override
  public void put(PutResponse response) {
    throw unsupported();
  }

  @Override
  public void delete(DeleteRangeResponse response) {
    throw unsupported();
  }

  @Override
  public void txn(TxnResponse response) {
    throw unsupported();
  }

  @Override
  public void watch(WatchResponse response) {
    throw unsupported();
  }

  @Override
  public void grant(LeaseGrantResponse response) {
    throw unsupported();
  }

  @Override
  public void revoke(long lease, LeaseRevokeResponse response) {
    throw unsupported();
  }

  @Override
  public void keepAlive(LeaseKeepAliveResponse response) {
    throw unsupported();
  }

  @Override
  public void timeToLive(LeaseTimeToLiveResponse response, boolean keys) {
    throw unsupported();
  }

  @Override
  public void leases(LeaseLeasesResponse response) {
    throw unsupported();
  }

  @Override
  public void alarms(AlarmResponse response) {
    throw unsupported();
  }

  @Override
  public void memberChange(MemberCommandOutput change) {
    throw unsupported();
  }

  @Override
  public void members(MemberListResponse response) {
    throw unsupported();
  }

  @Override
  public void auth(Message response, String text) {
    throw unsupported();
  }

  @Override
  public void health(List<EndpointHealth> endpoints) {
    throw unsupported();
  }

  @Override
  public void status(List<EndpointStatus> endpoints) {
    throw unsupported();
  }

  @Override
  public void hash(List<EndpointHash> endpoints) {
    throw unsupported();
  }

  @Override
  public void snapshot(SnapshotStatus snapshot) {
    throw unsupported();
  }

  @Override
  public void hashKv(KvHistoryHash hash) {
    throw unsupported();
  }
}
