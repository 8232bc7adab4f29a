package kontiki.chaos.workload;

import static kontiki.chaos.workload.EtcdMessages.bytes;
import static kontiki.chaos.workload.EtcdMessages.equal;
import static kontiki.chaos.workload.EtcdMessages.getOp;
import static kontiki.chaos.workload.EtcdMessages.putOp;

import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;

/**
 * Executes object operations on the store as an API server does. Each change is one transaction
 * that compares the mod revision and reads the object on a mismatch. Lists are paginated at one
 * revision, and Events share leases. Throws the store's errors, as {@link KvClient} does.
 */
final class SimulatedApiServerClient {
  /** Appears in the keys of Events, which expire. */
  static final String EVENTS = "/events/";

  private static final int PAGE_SIZE = 10;
  private static final long LEASE_SECONDS = 4;
  private static final long LEASE_REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final KvClient client;
  private long lease;
  private long leaseNanos;

  SimulatedApiServerClient(KvClient client) {
    this.client = client;
  }

  OperationOutcome execute(ApiStep step) {
    return switch (step) {
      case ApiStep.Get get -> EtcdMessages.read(client.range(KeyRange.single(get.key())));
      case ApiStep.List list -> list(list.key());
      case ApiStep.Create create ->
          written(commit(create.key(), 0, put(create.key(), create.value())));
      case ApiStep.Update update ->
          written(commit(update.key(), update.version(), put(update.key(), update.value())));
      case ApiStep.Delete delete -> {
        var request = DeleteRangeRequest.newBuilder().setKey(bytes(delete.key()));
        var response =
            commit(
                delete.key(),
                delete.version(),
                RequestOp.newBuilder().setRequestDeleteRange(request).build());
        yield response.getSucceeded()
            ? new OperationOutcome.Deleted(
                response.getHeader().getRevision(),
                new KeyObservation.Present("", delete.version()))
            : written(response);
      }
      case ApiStep.Settle _, ApiStep.Ask _, ApiStep.Recover _ ->
          throw new IllegalArgumentException("not supported by a store: " + step.key());
    };
  }

  private RequestOp put(String key, String value) {
    return putOp(key, value, key.contains(EVENTS) ? lease() : 0);
  }

  private long lease() {
    if (lease == 0 || System.nanoTime() - leaseNanos > LEASE_REUSE_NANOS) {
      leaseNanos = System.nanoTime();
      lease = client.leaseGrant(LEASE_SECONDS, 0).getID();
    }
    return lease;
  }

  private TxnResponse commit(String key, long version, RequestOp change) {
    return client.txn(
        TxnRequest.newBuilder()
            .addCompare(equal(key, Compare.CompareTarget.MOD).setModRevision(version))
            .addSuccess(change)
            .addFailure(getOp(key))
            .build());
  }

  private static OperationOutcome written(TxnResponse response) {
    return response.getSucceeded()
        ? new OperationOutcome.Written(response.getHeader().getRevision())
        : new OperationOutcome.Failed("it has another version");
  }

  private OperationOutcome list(String resource) {
    String prefix = resource + "/";
    var range = KeyRange.prefix(prefix);
    var names = new StringJoiner(" ");
    var from = range.key();
    long revision = 0;
    while (true) {
      var response =
          client.range(
              RangeRequest.newBuilder()
                  .setKey(from)
                  .setRangeEnd(range.end())
                  .setLimit(PAGE_SIZE)
                  .setRevision(revision)
                  .build());
      for (var kv : response.getKvsList()) {
        String name = kv.getKey().toStringUtf8().substring(prefix.length());
        names.add(name + "@" + kv.getModRevision());
        from = kv.getKey().concat(KeyRange.ZERO);
      }
      revision = revision == 0 ? response.getHeader().getRevision() : revision;
      if (!response.getMore()) {
        return new OperationOutcome.Read(
            revision, new KeyObservation.Present(names.toString(), revision));
      }
    }
  }
}
