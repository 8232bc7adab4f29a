package kontiki.chaos.workload;

import static kontiki.chaos.workload.EtcdMessages.bytes;
import static kontiki.chaos.workload.EtcdMessages.equal;
import static kontiki.chaos.workload.EtcdMessages.getOp;
import static kontiki.chaos.workload.EtcdMessages.observation;
import static kontiki.chaos.workload.EtcdMessages.putOp;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.time.Duration;
import kontiki.base.net.FailureCauses;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.TxnRequest;

/**
 * Executes operations against one member without retries and classifies the outcome. After an
 * error, a write is indeterminate unless the request cannot have been sent or was rejected before
 * it was proposed.
 */
final class ChaosOperationExecutor implements AutoCloseable {
  private final KvClient client;
  private final TransactionClient transactions;
  private final ChaosLockClient locks;
  private final SimulatedApiServerClient registry;

  /** Takes ownership of the channel. */
  ChaosOperationExecutor(ManagedChannel channel, Duration timeout) {
    this.client = new KvClient(channel, timeout, RetryPolicy.NONE);
    this.transactions = new TransactionClient(client);
    this.locks = new ChaosLockClient(client);
    this.registry = new SimulatedApiServerClient(client);
  }

  /** Executes an operation. Store and network errors are returned as outcomes, not thrown. */
  OperationOutcome execute(ClientOperation operation) {
    try {
      return switch (operation) {
        case ClientOperation.Get get -> EtcdMessages.read(client.range(KeyRange.single(get.key())));
        case ClientOperation.Put put -> put(put);
        case ClientOperation.CompareAndSet cas -> compareAndSet(cas);
        case ClientOperation.Delete delete -> delete(delete);
        case ClientOperation.Transaction transaction -> transactions.execute(transaction);
        case ClientOperation.Lock lock -> locks.execute(lock.step());
        case ClientOperation.Api api -> registry.execute(api.step());
      };
    } catch (StatusRuntimeException e) {
      String error = e.getStatus().getCode() + " " + e.getStatus().getDescription();
      return definitelyFailed(e.getStatus())
          ? new OperationOutcome.Failed(error)
          : new OperationOutcome.Unknown(error);
    }
  }

  private OperationOutcome put(ClientOperation.Put put) {
    var response = client.put(bytes(put.key()), bytes(put.value()));
    return new OperationOutcome.Written(response.getHeader().getRevision());
  }

  private OperationOutcome compareAndSet(ClientOperation.CompareAndSet cas) {
    var request =
        TxnRequest.newBuilder()
            .addCompare(
                equal(cas.key(), Compare.CompareTarget.VALUE).setValue(bytes(cas.expected())))
            .addSuccess(putOp(cas.key(), cas.value()))
            .addFailure(getOp(cas.key()))
            .build();
    var response = client.txn(request);
    long revision = response.getHeader().getRevision();
    if (response.getSucceeded()) {
      return new OperationOutcome.Written(revision);
    }
    var range = response.getResponses(0).getResponseRange();
    return new OperationOutcome.Refused(revision, observation(range.getKvsList()));
  }

  private OperationOutcome delete(ClientOperation.Delete delete) {
    var response =
        client.delete(
            DeleteRangeRequest.newBuilder().setKey(bytes(delete.key())).setPrevKv(true).build());
    return new OperationOutcome.Deleted(
        response.getHeader().getRevision(), observation(response.getPrevKvsList()));
  }

  private static boolean definitelyFailed(Status status) {
    return switch (status.getCode()) {
      case INVALID_ARGUMENT,
          FAILED_PRECONDITION,
          UNAUTHENTICATED,
          PERMISSION_DENIED,
          UNIMPLEMENTED ->
          true;
      case UNAVAILABLE -> FailureCauses.include(status.getCause(), ConnectException.class);
      case OK,
          CANCELLED,
          UNKNOWN,
          DEADLINE_EXCEEDED,
          NOT_FOUND,
          ALREADY_EXISTS,
          RESOURCE_EXHAUSTED,
          ABORTED,
          OUT_OF_RANGE,
          INTERNAL,
          DATA_LOSS ->
          false;
    };
  }

  @Override
  public void close() {
    client.close();
  }
}
