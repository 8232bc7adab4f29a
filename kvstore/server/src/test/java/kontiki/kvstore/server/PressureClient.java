package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.ResponseOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends random requests for the keys under its own prefix, and compares each response with a model
 * of those keys. Not thread-safe.
 */
final class PressureClient {
  private static final int MAX_VALUE_BYTES = 1_400_000;
  private static final int MAX_KEYS = 200_000;
  private static final ByteString VALUES = randomBytes(2 * MAX_VALUE_BYTES);

  private final Random random;
  private final Channel channel;
  private final HttpClient http;
  private final URI gateway;
  private final Map<String, Integer> outcomes;
  private final long id;
  private final NavigableMap<ByteString, ByteString> model = new TreeMap<>(KeyRange::compare);
  private int generation;
  private long lastRevision;
  private boolean isResultUnknown;

  /**
   * @param outcomes counts the requests by protocol and result
   */
  PressureClient(
      long seed, Channel channel, HttpClient http, URI gateway, Map<String, Integer> outcomes) {
    this.random = new Random(seed);
    this.id = seed;
    this.channel = channel;
    this.http = http;
    this.gateway = gateway;
    this.outcomes = outcomes;
  }

  void step() throws IOException, InterruptedException, StatusException {
    boolean json = random.nextInt(3) == 0;
    switch (random.nextInt(10)) {
      case 0, 1 -> {
        for (int left = 1 + random.nextInt(6); left > 0 && !isResultUnknown; left--) {
          run(List.of(put(random.nextInt(MAX_KEYS), random.nextInt(MAX_VALUE_BYTES))), json);
        }
      }
      case 2, 3 -> run(manyPuts(), json);
      case 4 -> run(List.of(range()), json);
      case 5 -> run(List.of(range(), range(), range()), json);
      case 6 -> run(List.of(range(), put(random.nextInt(MAX_KEYS), 100), range()), json);
      case 7 -> run(List.of(delete(keys(), random.nextInt(4) > 0), range()), json);
      case 8 -> run(List.of(delete(keys(), true)), json);
      default -> deleteWhileWatching(json);
    }
    if (isResultUnknown) {
      // A write that timed out may still be applied, so the client continues with other keys.
      isResultUnknown = false;
      model.clear();
      generation++;
    }
  }

  /** Writes and deletes this many megabytes, none of which may be refused. */
  void writeAndDelete(int megabytes) throws IOException, InterruptedException {
    for (int key = 0; key < megabytes; key++) {
      assertThat(run(List.of(put(key, 1_000_000)), false)).isTrue();
    }
    assertThat(run(List.of(delete(all(), true)), false)).isTrue();
  }

  private void deleteWhileWatching(boolean json)
      throws IOException, InterruptedException, StatusException {
    int keys = model.size();
    if (!run(List.of(delete(all(), false)), json) || keys == 0) {
      return;
    }
    var watch = WatchCreateRequest.newBuilder().setKey(all().key()).setRangeEnd(all().end());
    watch.setStartRevision(lastRevision).setPrevKv(random.nextBoolean());
    var stream =
        WatchGrpc.newBlockingV2Stub(channel).withDeadlineAfter(1, TimeUnit.MINUTES).watch();
    try {
      assertThat(stream.write(WatchRequest.newBuilder().setCreateRequest(watch).build())).isTrue();
      assertThat(stream.read().getCreated()).isTrue();
      WatchResponse response = stream.read();
      assertThat(response.getFragment()).isFalse();
      assertThat(response.getEventsCount()).isEqualTo(response.getCanceled() ? 0 : keys);
      outcomes.merge(response.getCanceled() ? "watch canceled" : "watch served", 1, Integer::sum);
    } finally {
      stream.cancel("the test has read the events", null);
    }
  }

  /** Returns whether the operations were served. */
  private boolean run(List<RequestOp> ops, boolean json) throws IOException, InterruptedException {
    String protocol = json ? "JSON " : "gRPC ";
    TxnResponse response;
    try {
      response = send(ops, json);
    } catch (StatusRuntimeException e) {
      // A slow host can make any request time out.
      isResultUnknown = EtcdError.TIMEOUT.message().equals(e.getStatus().getDescription());
      outcomes.merge(protocol + (isResultUnknown ? "timed out" : "refused"), 1, Integer::sum);
      if (!isResultUnknown) {
        assertThat(e.getStatus().getCode()).as("%s", e).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertUnchanged();
      }
      return false;
    }
    outcomes.merge(protocol + "served", 1, Integer::sum);
    for (int i = 0; i < ops.size(); i++) {
      applyAndCompare(ops.get(i), response.getResponses(i), response.getHeader().getRevision());
    }
    return true;
  }

  private void applyAndCompare(RequestOp op, ResponseOp response, long revision) {
    if (op.hasRequestPut()) {
      PutRequest put = op.getRequestPut();
      ByteString old = model.put(put.getKey(), put.getValue());
      ByteString expected = put.getPrevKv() && old != null ? old : ByteString.EMPTY;
      assertThat(response.getResponsePut().getPrevKv().getValue().equals(expected)).isTrue();
      lastRevision = revision;
    } else if (op.hasRequestDeleteRange()) {
      DeleteRangeRequest delete = op.getRequestDeleteRange();
      var deleted = model.subMap(delete.getKey(), delete.getRangeEnd());
      assertThat(response.getResponseDeleteRange().getDeleted()).isEqualTo(deleted.size());
      compare(
          response.getResponseDeleteRange().getPrevKvsList(),
          delete.getPrevKv() ? deleted : Map.of(),
          false);
      deleted.clear();
      lastRevision = revision;
    } else {
      RangeRequest range = op.getRequestRange();
      compare(
          response.getResponseRange().getKvsList(),
          model.subMap(range.getKey(), range.getRangeEnd()),
          range.getKeysOnly());
    }
  }

  /** Compares without printing, because the values are too large for a message. */
  private static void compare(
      List<KeyValue> actual, Map<ByteString, ByteString> expected, boolean keysOnly) {
    assertThat(actual.size()).isEqualTo(expected.size());
    int index = 0;
    for (var pair : expected.entrySet()) {
      KeyValue kv = actual.get(index++);
      ByteString value = keysOnly ? ByteString.EMPTY : pair.getValue();
      assertThat(kv.getKey().equals(pair.getKey()) && kv.getValue().equals(value)).isTrue();
    }
  }

  /** This small request must be served however little memory is left. */
  private void assertUnchanged() {
    var changed = RangeRequest.newBuilder().setKey(all().key()).setRangeEnd(all().end());
    changed.setMinModRevision(lastRevision + 1).setKeysOnly(true).setLimit(1).setSerializable(true);
    RangeResponse response = grpc(KVGrpc.getRangeMethod(), changed.build());
    assertThat(response.getKvsList()).isEmpty();
    assertThat(response.getCount()).isEqualTo(model.size());
  }

  /** Sends a single operation with its own method, and several as a transaction. */
  private TxnResponse send(List<RequestOp> ops, boolean json)
      throws IOException, InterruptedException {
    TxnResponse.Builder txn = TxnResponse.newBuilder();
    RequestOp op = ops.getFirst();
    if (ops.size() > 1) {
      var request = TxnRequest.newBuilder().addAllSuccess(ops).build();
      call(json ? "txn" : null, KVGrpc.getTxnMethod(), request, txn);
    } else if (op.hasRequestPut()) {
      var put = txn.addResponsesBuilder().getResponsePutBuilder();
      call(json ? "put" : null, KVGrpc.getPutMethod(), op.getRequestPut(), put);
      txn.setHeader(put.getHeader());
    } else if (op.hasRequestRange()) {
      var range = txn.addResponsesBuilder().getResponseRangeBuilder();
      call(json ? "range" : null, KVGrpc.getRangeMethod(), op.getRequestRange(), range);
    } else {
      var delete = txn.addResponsesBuilder().getResponseDeleteRangeBuilder();
      var request = op.getRequestDeleteRange();
      call(json ? "deleterange" : null, KVGrpc.getDeleteRangeMethod(), request, delete);
      txn.setHeader(delete.getHeader());
    }
    return txn.build();
  }

  private <Q extends Message, R extends Message> void call(
      @Nullable String jsonPath, MethodDescriptor<Q, R> method, Q request, Message.Builder response)
      throws IOException, InterruptedException {
    if (jsonPath == null) {
      response.mergeFrom(grpc(method, request));
      return;
    }
    var body =
        HttpRequest.BodyPublishers.ofString(
            JsonFormat.printer().omittingInsignificantWhitespace().print(request));
    HttpResponse<String> reply =
        http.send(
            HttpRequest.newBuilder(gateway.resolve("/v3/kv/" + jsonPath)).POST(body).build(),
            HttpResponse.BodyHandlers.ofString());
    if (reply.statusCode() != 200) {
      JsonObject error = JsonParser.parseString(reply.body()).getAsJsonObject();
      throw Status.fromCodeValue(error.get("code").getAsInt())
          .withDescription(error.get("message").getAsString())
          .asRuntimeException();
    }
    JsonFormat.parser().merge(reply.body(), response);
  }

  private <Q, R> R grpc(MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(
        channel, method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), request);
  }

  private List<RequestOp> manyPuts() {
    int count = 2 + random.nextInt(4_000);
    int valueBytes = random.nextInt(1 + 1_000_000 / count) / (1 + 30 * random.nextInt(2));
    int first = random.nextInt(MAX_KEYS);
    List<RequestOp> puts = new ArrayList<>();
    for (int key = first; key < first + count; key++) {
      puts.add(put(key, valueBytes));
    }
    return puts;
  }

  private RequestOp put(int key, int valueBytes) {
    int offset = random.nextInt(MAX_VALUE_BYTES);
    var put = PutRequest.newBuilder().setKey(key(key)).setPrevKv(random.nextBoolean());
    put.setValue(VALUES.substring(offset, offset + valueBytes));
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private RequestOp range() {
    KeyRange keys = keys();
    var range = RangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end());
    range.setKeysOnly(random.nextInt(4) == 0).setLimit(random.nextBoolean() ? 0 : Long.MAX_VALUE);
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  private static RequestOp delete(KeyRange keys, boolean withValues) {
    var delete = DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end());
    return RequestOp.newBuilder().setRequestDeleteRange(delete.setPrevKv(withValues)).build();
  }

  private KeyRange keys() {
    int first = random.nextInt(MAX_KEYS);
    return random.nextBoolean()
        ? all()
        : new KeyRange(key(first), key(first + 1 + random.nextInt(MAX_KEYS / 2)));
  }

  private KeyRange all() {
    return KeyRange.prefix(id + "/" + generation + "/");
  }

  private ByteString key(int number) {
    return all().key().concat(ByteString.copyFromUtf8("%06d".formatted(number)));
  }

  private static ByteString randomBytes(int count) {
    byte[] bytes = new byte[count];
    new Random(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
