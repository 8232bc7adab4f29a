package kontiki.kvstore.cli.concurrency;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;

/**
 * A lease that lasts as long as this process. A dedicated thread keeps it alive and fails over to
 * other members. Closing the session revokes the lease, which deletes its keys. Thread-safe.
 */
final class LeaseSession implements AutoCloseable {
  private static final long RETRY_MILLIS = 200;

  private final Channel channel;
  private final long lease;
  private final long ttlNanos;
  private final long timeoutSeconds;
  private final CompletableFuture<Void> lost = new CompletableFuture<>();
  private final Thread keepAliveThread =
      Thread.ofVirtual().name("session").unstarted(this::keepAliveLoop);

  private LeaseSession(Channel channel, long lease, long ttlSeconds, long timeoutSeconds) {
    this.channel = channel;
    this.lease = lease;
    this.ttlNanos = TimeUnit.SECONDS.toNanos(ttlSeconds);
    this.timeoutSeconds = timeoutSeconds;
  }

  static LeaseSession open(Channel channel, long ttlSeconds, long timeoutSeconds) {
    var granted =
        LeaseGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
    var session = new LeaseSession(channel, granted.getID(), granted.getTTL(), timeoutSeconds);
    session.keepAliveThread.start();
    return session;
  }

  long lease() {
    return lease;
  }

  /** Completes when the lease has expired or may have expired. */
  CompletableFuture<Void> lost() {
    return lost;
  }

  private void keepAliveLoop() {
    long lastRenewal = System.nanoTime();
    try {
      while (System.nanoTime() - lastRenewal < ttlNanos) {
        var stream = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
        try {
          while (renew(stream)) {
            lastRenewal = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(ttlNanos / 3);
          }
          lost.complete(null);
          return;
        } catch (StatusException | TimeoutException e) {
          // Retry, because another member may be available.
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        } finally {
          stream.cancel("session closed", null);
        }
      }
      lost.complete(null);
    } catch (InterruptedException e) {
      // The session was closed.
      Thread.currentThread().interrupt();
    }
  }

  private boolean renew(BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream)
      throws InterruptedException, StatusException, TimeoutException {
    stream.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    var response = stream.read(ttlNanos / 3, TimeUnit.NANOSECONDS);
    return response != null && response.getTTL() > 0;
  }

  @Override
  public void close() {
    keepAliveThread.interrupt();
    try {
      LeaseGrpc.newBlockingStub(channel)
          .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
          .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    } catch (StatusRuntimeException e) {
      // The lease will expire on its own.
      return;
    }
  }
}
