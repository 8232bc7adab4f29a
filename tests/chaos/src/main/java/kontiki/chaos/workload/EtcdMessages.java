package kontiki.chaos.workload;

import com.google.protobuf.ByteString;
import java.util.List;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchCreateRequest;

/** Builds the parts of etcd requests, and converts responses to the values of a history. */
final class EtcdMessages {
  private EtcdMessages() {}

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Starts a comparison for equality. The caller sets the expected value. */
  static Compare.Builder equal(String key, Compare.CompareTarget target) {
    return Compare.newBuilder()
        .setKey(bytes(key))
        .setTarget(target)
        .setResult(Compare.CompareResult.EQUAL);
  }

  static RequestOp getOp(String key) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  static RequestOp putOp(String key, String value) {
    return putOp(key, value, 0);
  }

  /** Attaches the key to the lease, unless that is 0. */
  static RequestOp putOp(String key, String value, long lease) {
    var put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease);
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  /** Starts a request to watch a prefix, with progress notifications. */
  static WatchCreateRequest.Builder watchPrefix(String prefix, long startRevision) {
    var range = KeyRange.prefix(prefix);
    return WatchCreateRequest.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setStartRevision(startRevision)
        .setProgressNotify(true);
  }

  /** Returns the state of the first key in a response, which is absent if there is none. */
  static KeyObservation observation(List<KeyValue> found) {
    if (found.isEmpty()) {
      return KeyObservation.ABSENT;
    }
    KeyValue kv = found.getFirst();
    return new KeyObservation.Present(kv.getValue().toStringUtf8(), kv.getModRevision());
  }

  static OperationOutcome read(RangeResponse response) {
    return new OperationOutcome.Read(
        response.getHeader().getRevision(), observation(response.getKvsList()));
  }

  static OperationOutcome transacted(TxnResponse response) {
    var found =
        response.getResponsesList().stream()
            .filter(each -> each.hasResponseRange())
            .map(each -> observation(each.getResponseRange().getKvsList()))
            .toList();
    return new OperationOutcome.Transacted(response.getHeader().getRevision(), found);
  }

  static Change change(Event event) {
    var kv = event.getKv();
    String key = kv.getKey().toStringUtf8();
    return event.getType() == Event.EventType.PUT
        ? new Change(kv.getModRevision(), Change.Kind.PUT, key, kv.getValue().toStringUtf8())
        : new Change(kv.getModRevision(), Change.Kind.DELETE, key, "");
  }
}
