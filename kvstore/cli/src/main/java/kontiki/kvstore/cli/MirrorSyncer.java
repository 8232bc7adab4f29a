package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;

/**
 * Copies the keys of one cluster to another, and then replays every change in revision order.
 * Writes are idempotent, so retrying after a lost response is safe.
 */
final class MirrorSyncer {
  private static final long PAGE_SIZE = 1_000;

  /** etcd allows 128 operations and 1.5 MiB per transaction. */
  private static final int MAX_OPERATIONS = 100;

  private static final int MAX_BYTES = 1 << 20;
  private static final long REPORT_SECONDS = 30;

  /** Maps the key prefix in the source to the key prefix in the destination. */
  record PrefixMapping(ByteString source, ByteString destination) {
    ByteString destination(ByteString key) {
      return destination.concat(key.substring(source.size()));
    }
  }

  private final Channel source;
  private final Channel destination;
  private final PrefixMapping prefixes;
  private final Duration timeout;
  private final LongConsumer report;
  private final AtomicLong total = new AtomicLong();

  /**
   * @param report called periodically with the number of keys written
   */
  MirrorSyncer(
      Channel source,
      Channel destination,
      PrefixMapping prefixes,
      Duration timeout,
      LongConsumer report) {
    this.source = source;
    this.destination = destination;
    this.prefixes = prefixes;
    this.timeout = timeout;
    this.report = report;
  }

  /** Runs until it throws. */
  void run() throws InterruptedException {
    KeyRange range =
        prefixes.source().isEmpty() ? KeyRange.all() : KeyRange.prefix(prefixes.source());
    long revision = copy(range);
    var failure = new CompletableFuture<Void>();
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setStartRevision(revision + 1)
            .setFragment(true)
            .build();
    try (var _ = KvWatch.start(source, request, new Listener(failure), RetryPolicy.DEFAULT)) {
      while (true) {
        try {
          failure.get(REPORT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
          report.accept(total.get());
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StatusRuntimeException statusError
          ? statusError
          : KvCommandException.failed(String.valueOf(e.getMessage()), e);
    }
  }

  /** Copies all keys at a single revision and returns that revision. */
  private long copy(KeyRange range) throws InterruptedException {
    var request =
        RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).setLimit(PAGE_SIZE);
    while (true) {
      RangeResponse page =
          KVGrpc.newBlockingStub(source)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .range(request.build());
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
      write(page.getKvsList().stream().map(this::put).toList());
      if (!page.getMore()) {
        return request.getRevision();
      }
      KeyValue last = page.getKvs(page.getKvsCount() - 1);
      request.setKey(last.getKey().concat(KeyRange.ZERO));
    }
  }

  private RequestOp put(KeyValue kv) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(prefixes.destination(kv.getKey()))
                .setValue(kv.getValue()))
        .build();
  }

  private RequestOp change(Event event) {
    return event.getType() == Event.EventType.PUT
        ? put(event.getKv())
        : RequestOp.newBuilder()
            .setRequestDeleteRange(
                DeleteRangeRequest.newBuilder()
                    .setKey(prefixes.destination(event.getKv().getKey())))
            .build();
  }

  /** Writes the operations, in a single transaction if they fit. */
  private void write(List<RequestOp> operations) throws InterruptedException {
    var txn = TxnRequest.newBuilder();
    int bytes = 0;
    for (RequestOp operation : operations) {
      int size = operation.getSerializedSize();
      if (txn.getSuccessCount() == MAX_OPERATIONS
          || (bytes + size > MAX_BYTES && txn.getSuccessCount() > 0)) {
        send(txn.build());
        txn.clear();
        bytes = 0;
      }
      txn.addSuccess(operation);
      bytes += size;
    }
    if (txn.getSuccessCount() > 0) {
      send(txn.build());
    }
  }

  private void send(TxnRequest txn) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        KVGrpc.newBlockingStub(destination)
            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .txn(txn);
        total.addAndGet(txn.getSuccessCount());
        return;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE
            || attempt >= RetryPolicy.DEFAULT.attempts()) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(RetryPolicy.DEFAULT.delayAfter(attempt).toMillis());
      }
    }
  }

  private final class Listener implements WatchListener {
    private final CompletableFuture<Void> failure;

    Listener(CompletableFuture<Void> failure) {
      this.failure = failure;
    }

    @Override
    public void onEvents(List<Event> events, long revision) {
      try {
        List<RequestOp> operations = new ArrayList<>();
        long current = 0;
        for (Event event : events) {
          if (event.getKv().getModRevision() != current) {
            write(operations);
            operations.clear();
            current = event.getKv().getModRevision();
          }
          operations.add(change(event));
        }
        write(operations);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException e) {
        failure.completeExceptionally(e);
      }
    }

    @Override
    public void onCompacted(long compactRevision) {
      failure.completeExceptionally(EtcdError.COMPACTED.asException());
    }

    @Override
    public void onEnd(Status reason) {
      failure.completeExceptionally(reason.asRuntimeException());
    }
  }
}
