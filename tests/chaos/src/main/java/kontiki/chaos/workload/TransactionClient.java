package kontiki.chaos.workload;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * Executes transactions optimistically, as etcd clients do: reads the keys to be changed, then
 * sends one Txn that compares their mod revisions, reads the other keys and writes. Retries a few
 * times on conflict.
 */
final class TransactionClient {
  private static final int MAX_ATTEMPTS = 5;

  private final KvClient client;

  TransactionClient(KvClient client) {
    this.client = client;
  }

  /**
   * @throws StatusRuntimeException if the writing Txn fails, in which case it may still have been
   *     applied
   */
  Outcome execute(Operation.Transaction transaction) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Map<String, KeyValue> held;
      try {
        held = changed(transaction);
      } catch (StatusRuntimeException e) {
        return new Outcome.Failed("nothing written, as the read before failed: " + e.getStatus());
      }
      var response = client.txn(request(transaction, held));
      if (response.getSucceeded()) {
        return transacted(response);
      }
    }
    return new Outcome.Failed("others were quicker, " + MAX_ATTEMPTS + " times");
  }

  /**
   * Reads the current values of the keys that the transaction writes. A missing key has revision 0.
   */
  private Map<String, KeyValue> changed(Operation.Transaction transaction) {
    var held = new LinkedHashMap<String, KeyValue>();
    for (var step : transaction.steps()) {
      if (step.writes()) {
        held.put(step.key(), KeyValue.getDefaultInstance());
      }
    }
    if (!held.isEmpty()) {
      var request = TxnRequest.newBuilder();
      held.keySet().forEach(key -> request.addSuccess(range(key)));
      for (var response : client.txn(request.build()).getResponsesList()) {
        response
            .getResponseRange()
            .getKvsList()
            .forEach(kv -> held.put(kv.getKey().toStringUtf8(), kv));
      }
    }
    return held;
  }

  /**
   * Builds the Txn. Each key is written once, at its first writing step, because the store rejects
   * duplicate puts.
   */
  private static TxnRequest request(Operation.Transaction transaction, Map<String, KeyValue> held) {
    var request = TxnRequest.newBuilder();
    held.forEach((key, kv) ->
        request.addCompare(
            Compare.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(kv.getModRevision())));
    var written = new HashSet<String>();
    for (var step : transaction.steps()) {
      switch (step) {
        case Step.Read _, Step.Balance _ -> request.addSuccess(range(step.key()));
        case Step.Add add -> {
          String before = text(held.get(add.key()));
          long balance = before.isEmpty() ? 0 : Long.parseLong(before);
          request.addSuccess(put(add.key(), Long.toString(balance + add.amount())));
        }
        case Step.Append append -> {
          if (written.add(append.key())) {
            String before = text(held.get(append.key()));
            request.addSuccess(put(append.key(), appended(before, append.key(), transaction)));
          }
        }
      }
    }
    return request.build();
  }

  private static String text(@Nullable KeyValue kv) {
    return kv == null ? "" : kv.getValue().toStringUtf8();
  }

  private static String appended(String before, String key, Operation.Transaction transaction) {
    var elements = new ArrayList<String>();
    if (!before.isEmpty()) {
      elements.add(before);
    }
    for (var step : transaction.steps()) {
      if (step instanceof Step.Append append && append.key().equals(key)) {
        elements.add(append.element());
      }
    }
    return String.join(" ", elements);
  }

  static Outcome transacted(TxnResponse response) {
    List<Observation> found = new ArrayList<>();
    for (var each : response.getResponsesList()) {
      if (each.hasResponseRange()) {
        var range = each.getResponseRange();
        found.add(
            range.getKvsCount() == 0
                ? Observation.ABSENT
                : StoreClient.observation(range.getKvs(0)));
      }
    }
    return new Outcome.Transacted(response.getHeader().getRevision(), found);
  }

  private static RequestOp range(String key) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  private static RequestOp put(String key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value)))
        .build();
  }
}
