package kontiki.bench.kv;

import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.LeaseRevokeResponse;
import org.jspecify.annotations.Nullable;

/**
 * A benchmark operation that grants a lease, keeps it alive once and revokes it. The keep-alive
 * stream stays open and is reopened after a failure. Leases left behind by a failure expire on
 * their own.
 */
final class LeaseBenchOperation implements BenchOperation {
  /** The error code for a lease that no longer existed at its keep-alive. */
  static final String LEASE_GONE = "LEASE_GONE";

  private static final long TTL_SECONDS = 60;

  private final Channel channel;
  private final Grant grant;
  private final Revoke revoke;
  private volatile long lease;
  private volatile @Nullable KeepAliveStream stream;
  private volatile boolean closed;

  LeaseBenchOperation(KvBenchTarget target, int client) {
    this.channel = target.channel(client);
    this.grant = new Grant(channel);
    this.revoke = new Revoke(channel);
  }

  @Override
  public void send(Callback callback) {
    grant.send(new ChainedCallback(callback, () -> keepAlive(callback)));
  }

  private void keepAlive(Callback callback) {
    var open = stream;
    if (open == null || open.terminated) {
      open = new KeepAliveStream();
      stream = open;
    }
    open.send(new ChainedCallback(callback, () -> revoke.send(callback)));
  }

  @Override
  public void cancel() {
    grant.cancel();
    revoke.cancel();
    close();
  }

  @Override
  public void close() {
    closed = true;
    var open = stream;
    if (open != null) {
      open.call.cancel("the round is over", null);
    }
  }

  /** Runs the next step when this one succeeds. */
  private record ChainedCallback(Callback callback, Runnable next) implements Callback {
    @Override
    public void done(long bytes) {
      next.run();
    }

    @Override
    public void failed(String code) {
      callback.failed(code);
    }
  }

  private final class Grant extends UnaryCallBenchOperation<LeaseGrantRequest, LeaseGrantResponse> {
    private static final LeaseGrantRequest MESSAGE =
        LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();

    Grant(Channel channel) {
      super(channel, LeaseGrpc.getLeaseGrantMethod());
    }

    @Override
    LeaseGrantRequest nextRequest() {
      return MESSAGE;
    }

    @Override
    long onResponse(LeaseGrantResponse response) {
      lease = response.getID();
      return 0;
    }
  }

  private final class Revoke
      extends UnaryCallBenchOperation<LeaseRevokeRequest, LeaseRevokeResponse> {
    Revoke(Channel channel) {
      super(channel, LeaseGrpc.getLeaseRevokeMethod());
    }

    @Override
    LeaseRevokeRequest nextRequest() {
      return LeaseRevokeRequest.newBuilder().setID(lease).build();
    }

    @Override
    long onResponse(LeaseRevokeResponse response) {
      return 0;
    }
  }

  /** A keep-alive stream with at most one request in flight. */
  private final class KeepAliveStream extends ClientCall.Listener<LeaseKeepAliveResponse> {
    private final ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
        channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), UnaryCallBenchOperation.OPTIONS);
    private boolean started;
    private volatile @Nullable Callback pending;
    private volatile boolean terminated;

    void send(Callback callback) {
      pending = callback;
      if (!started) {
        started = true;
        call.start(this, new Metadata());
      }
      call.request(1);
      call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      if (closed) {
        call.cancel("the round is over", null);
      }
    }

    @Override
    public void onMessage(LeaseKeepAliveResponse message) {
      var callback = pending;
      pending = null;
      if (callback != null && message.getTTL() > 0) {
        callback.done(0);
      } else if (callback != null) {
        callback.failed(LEASE_GONE);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      terminated = true;
      var callback = pending;
      pending = null;
      if (callback != null) {
        callback.failed(status.getCode().name());
      }
    }
  }
}
