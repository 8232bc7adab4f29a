package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;

/** A base class for tests, with an in-memory store and request builders. */
abstract class MvccStoreTestBase {
  final MemoryEngine engine = new MemoryEngine();
  final MvccStore store = new MvccStore(engine, new HeaderIds(1, 2));
  long index;

  Outcome run(Command command) {
    return store
        .apply(++index, 1, new Entry(new Entry.Origin(3, 4, 1), 0, List.of(command)), true)
        .outcomes()
        .getFirst();
  }

  Object done(Command command) {
    return ((Outcome.Done) run(command)).response();
  }

  PutResponse put(String key, String value) {
    return (PutResponse) done(new Command.Put(putRequest(key, value)));
  }

  DeleteRangeResponse delete(String key) {
    return (DeleteRangeResponse)
        done(new Command.DeleteRange(DeleteRangeRequest.newBuilder().setKey(key(key)).build()));
  }

  KeyValue get(String key) {
    try (StoreView view = store.view()) {
      return view.range(RangeRequest.newBuilder().setKey(key(key)).build()).getKvs(0);
    }
  }

  static RangeRequest.Builder all() {
    KeyRange all = KeyRange.all();
    return RangeRequest.newBuilder().setKey(all.key()).setRangeEnd(all.end());
  }

  static RequestOp.Builder op(PutRequest put) {
    return RequestOp.newBuilder().setRequestPut(put);
  }

  static PutRequest putRequest(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(key(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  static ByteString key(String key) {
    return ByteString.copyFromUtf8(key);
  }
}
