package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;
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

/** A printer that, unless a method is overridden, prints the whole response message. */
abstract class MessagePrinter extends UnsupportedPrinter {

  MessagePrinter(String format) {
    super(format);
  }

  abstract void message(Message message);

  @Override
  public void get(RangeResponse response) {
    message(response);
  }

  @Override
  public void put(PutResponse response) {
    message(response);
  }

  @Override
  public void delete(DeleteRangeResponse response) {
    message(response);
  }

  @Override
  public void txn(TxnResponse response) {
    message(response);
  }

  @Override
  public void watch(WatchResponse response) {
    message(response);
  }

  @Override
  public void grant(LeaseGrantResponse response) {
    message(response);
  }

  @Override
  public void revoke(long lease, LeaseRevokeResponse response) {
    message(response);
  }

  @Override
  public void keepAlive(LeaseKeepAliveResponse response) {
    message(response);
  }

  @Override
  public void timeToLive(LeaseTimeToLiveResponse response, boolean keys) {
    message(response);
  }

  @Override
  public void leases(LeaseLeasesResponse response) {
    message(response);
  }

  @Override
  public void alarms(AlarmResponse response) {
    message(response);
  }

  @Override
  public void memberChange(MemberCommandOutput change) {
    message(change.response());
  }

  @Override
  public void auth(Message response, String text) {
    message(response);
  }

  @Override
  public void members(MemberListResponse response) {
    message(response);
  }
}
