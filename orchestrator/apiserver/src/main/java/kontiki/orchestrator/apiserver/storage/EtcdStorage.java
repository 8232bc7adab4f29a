package kontiki.orchestrator.apiserver.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RequestId;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Event.EventType;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RangeStreamResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UnaryGrpcClient;

/**
 * Implements {@link Storage} on any etcd v3 server. Every write is one Txn that compares the
 * modification revision and reads the current value in its failure branch, so a conflict needs no
 * second round trip. Thread-safe.
 */
public final class EtcdStorage implements Storage {
  /**
   * The errors of etcd, and of gRPC for Go and for Java, which refuse even larger requests first.
   */
  private static final Pattern TOO_LARGE =
      Pattern.compile("request is too large|larger than max|exceeds maximum size");

  /** The number of keys that {@link #list} reads per call. */
  public static final int LIST_CHUNK = 2_000;

  /** If a range is too large, it is requested again with its limit divided by this. */
  private static final int RETRY_DIVISOR = 8;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final KvClient client;
  private final UnaryGrpcClient transactions;
  private final LeaseReusePool leases;

  /**
   * Takes ownership of the channel and shuts it down on close.
   *
   * @param channel a channel to the endpoints, with the same identity
   */
  public EtcdStorage(ManagedChannel channel, List<URI> endpoints, TlsIdentity identity) {
    this.client = new KvClient(new RequestIdEtcdChannel(channel), TIMEOUT, RetryPolicy.DEFAULT);
    this.transactions = new UnaryGrpcClient(endpoints, identity, KVGrpc.getTxnMethod(), TIMEOUT);
    this.leases = new LeaseReusePool(ttlSeconds -> client.leaseGrant(ttlSeconds, 0).getID());
  }

  @Override
  public WriteResult create(String key, byte[] value, int ttlSeconds) {
    return put(key, value, 0, ttlSeconds);
  }

  @Override
  public WriteResult replace(String key, byte[] value, long expectedRevision, int ttlSeconds) {
    return put(key, value, expectedRevision, ttlSeconds);
  }

  private WriteResult put(String key, byte[] value, long expectedRevision, int ttlSeconds) {
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(bytes(key)).setValue(ByteString.copyFrom(value));
    if (ttlSeconds > 0) {
      put.setLease(call("grant a lease", () -> leases.leaseFor(ttlSeconds)));
    }
    return commit(key, expectedRevision, RequestOp.newBuilder().setRequestPut(put).build());
  }

  @Override
  public WriteResult delete(String key, long expectedRevision) {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(bytes(key));
    return commit(
        key, expectedRevision, RequestOp.newBuilder().setRequestDeleteRange(delete).build());
  }

  private WriteResult commit(String key, long expectedRevision, RequestOp operation) {
    ByteString keyBytes = bytes(key);
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(keyBytes)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(expectedRevision))
            .addSuccess(operation)
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(keyBytes)))
            .build();
    TxnResponse response = call("write " + key, () -> send(txn));
    if (response.getSucceeded()) {
      return new WriteResult.Written(response.getHeader().getRevision());
    }
    RangeResponse range = response.getResponses(0).getResponseRange();
    return new WriteResult.Conflict(range.getKvsCount() == 0 ? null : entry(range.getKvs(0)));
  }

  private TxnResponse send(TxnRequest txn) {
    String requestId = CurrentRequestId.REQUEST_ID.orElse("");
    Optional<ByteBuffer> response =
        transactions.tryCall(txn.toByteArray(), RequestId.KEY, requestId);
    try {
      return response.isPresent() ? TxnResponse.parseFrom(response.get()) : client.txn(txn);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL.withDescription("invalid response").withCause(e).asRuntimeException();
    }
  }

  @Override
  public GetResult get(String key) {
    RangeRequest request = RangeRequest.newBuilder().setKey(bytes(key)).build();
    RangeResponse response = call("read " + key, () -> client.range(request));
    return new GetResult(
        response.getKvsCount() == 0 ? null : entry(response.getKvs(0)),
        response.getHeader().getRevision());
  }

  @Override
  public Page list(String prefix, String startAfter, String last, int limit, long revision) {
    List<Entry> entries = new ArrayList<>();
    long at = revision;
    String after = startAfter;
    long bytes = 0;
    while (true) {
      int chunk = limit == 0 ? LIST_CHUNK : Math.min(LIST_CHUNK, limit - entries.size());
      RangeResponse response = range(prefix, after, last, chunk, at);
      for (KeyValue each : response.getKvsList()) {
        entries.add(entry(each));
      }
      if (at == 0) {
        at = response.getHeader().getRevision();
      }
      bytes += response.getSerializedSize();
      boolean isFull =
          entries.size() >= limit || response.getKvsCount() < chunk || bytes >= MAX_READ_BYTES / 2;
      if (!response.getMore() || (limit > 0 && isFull)) {
        long remaining = response.getMore() ? response.getCount() - response.getKvsCount() : 0;
        return new Page(List.copyOf(entries), at, remaining);
      }
      after = entries.getLast().key();
    }
  }

  /**
   * Uses one range stream. Falls back to paging on servers without it, which count the remaining
   * keys for every page.
   */
  @Override
  public long scan(String prefix, Consumer<Entry> each) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(KeyRange.prefixEnd(bytes(prefix)))
            .build();
    Context.CancellableContext call = Context.current().withCancellation();
    Context before = call.attach();
    try {
      Iterator<RangeStreamResponse> chunks =
          KVGrpc.newBlockingStub(client.channel()).rangeStream(request);
      long revision = 0;
      while (chunks.hasNext()) {
        RangeResponse chunk = chunks.next().getRangeResponse();
        chunk.getKvsList().forEach(kv -> each.accept(entry(kv)));
        revision = chunk.getHeader().getRevision();
      }
      return revision;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        return Storage.super.scan(prefix, each);
      }
      throw failure("list " + prefix, e);
    } finally {
      // Cancel the stream, because the datastore pins the revision while it is open.
      call.detach(before);
      call.close();
    }
  }

  private RangeResponse range(String prefix, String after, String last, int limit, long revision) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(bytes(after.isEmpty() ? prefix : after + "\0"))
            .setRangeEnd(last.isEmpty() ? KeyRange.prefixEnd(bytes(prefix)) : bytes(last + "\0"))
            .setLimit(limit)
            .setRevision(revision)
            .build();
    try {
      return limit == 1 ? client.range(request) : client.range(request, MAX_READ_BYTES);
    } catch (StatusRuntimeException e) {
      if (limit > 1 && e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
        return range(prefix, after, last, Math.ceilDiv(limit, RETRY_DIVISOR), revision);
      }
      if (revision == 0 || e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
        throw failure("list " + prefix, e);
      }
      // etcd uses one code for compacted and future revisions, so compare with the current
      // revision.
      throw revision > currentRevision()
          ? new FutureRevisionException(revision)
          : new RevisionCompactedException(revision);
    }
  }

  @Override
  public long currentRevision() {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(bytes("/registry")).setCountOnly(true).build();
    return call("return its revision", () -> client.range(request)).getHeader().getRevision();
  }

  @Override
  public Watch watch(String prefix, long afterRevision, Storage.Listener listener) {
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(KeyRange.prefixEnd(bytes(prefix)))
            .setStartRevision(afterRevision + 1)
            .setFragment(true)
            .build();
    KvWatch watch = client.watch(request, new WatchAdapter(prefix, listener));
    return watch::close;
  }

  @Override
  public void compact(long revision) {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    try {
      client.compact(request);
    } catch (StatusRuntimeException e) {
      // Another API server already compacted this revision.
      if (e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
        throw failure("compact", e);
      }
    }
  }

  @Override
  public Usage usage() {
    StatusResponse status = call("return its status", client::status);
    return new Usage(
        status.getHeader().getMemberId(),
        status.getDbSize(),
        status.getDbSizeInUse(),
        status.getDbSizeQuota());
  }

  @Override
  public void close() {
    transactions.close();
    client.close();
  }

  private static <T> T call(String operation, Supplier<T> rpc) {
    try {
      return rpc.get();
    } catch (StatusRuntimeException e) {
      throw failure(operation, e);
    }
  }

  private static StorageException failure(String operation, StatusRuntimeException cause) {
    String detail = describe(cause.getStatus());
    String message = "the datastore could not " + operation + ": " + detail;
    return operation.startsWith("write ") && TOO_LARGE.matcher(detail).find()
        ? new ObjectTooLargeException(message, cause)
        : new StorageException(message, cause);
  }

  private static String describe(Status status) {
    String detail = status.getDescription();
    Throwable rootCause = status.getCause();
    while (rootCause != null && rootCause.getCause() != null) {
      rootCause = rootCause.getCause();
    }
    return status.getCode()
        + (detail == null ? "" : " " + detail.lines().findFirst().orElse(""))
        + (rootCause == null || rootCause.getMessage() == null
            ? ""
            : ": " + rootCause.getMessage());
  }

  private static ByteString bytes(String key) {
    return ByteString.copyFromUtf8(key);
  }

  private static Entry entry(KeyValue each) {
    return new Entry(
        each.getKey().toStringUtf8(),
        each.getValue().toByteArray(),
        each.getModRevision(),
        each.getCreateRevision());
  }

  private record WatchAdapter(String prefix, Storage.Listener listener) implements WatchListener {
    @Override
    public void onEvents(List<kontiki.kvstore.api.pb.Event> events, long revision) {
      List<Event> changes = new ArrayList<>(events.size());
      for (var event : events) {
        KeyValue kv = event.getKv();
        byte[] value = event.getType() == EventType.DELETE ? null : kv.getValue().toByteArray();
        changes.add(
            new Event(
                kv.getKey().toStringUtf8(), value, kv.getModRevision(), kv.getCreateRevision()));
      }
      // The header revision may be ahead of the events that were sent.
      listener.changed(changes, changes.getLast().revision());
    }

    @Override
    public void onProgress(long revision) {
      listener.changed(List.of(), revision);
    }

    @Override
    public void onCompacted(long compactRevision) {
      listener.ended(new WatchEnd.Compacted(compactRevision));
    }

    @Override
    public void onEnd(Status reason) {
      listener.ended(
          new WatchEnd.Failed(
              new StorageException(
                  "the datastore closed the watch on " + prefix + ": " + describe(reason),
                  reason.getCause())));
    }
  }
}
